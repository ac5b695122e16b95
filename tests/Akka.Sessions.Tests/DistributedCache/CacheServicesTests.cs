using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Sessions.Tests.DistributedCache;

public sealed class CacheServicesTests
{
    [Fact]
    public void The_cache_starts_with_the_host_once_however_often_it_is_added()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddAkkaDistributedCache();
        builder.Services.AddAkkaDistributedCache();
        using var host = builder.Build();

        var cache = host.Services.GetRequiredService<IDistributedCache>();

        Assert.Same(cache, Assert.Single(host.Services.GetServices<IHostedService>().OfType<IDistributedCache>()));
    }
}
