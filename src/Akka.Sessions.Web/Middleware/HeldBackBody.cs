using System.IO.Pipelines;
using Akka.Sessions.Node;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Akka.Sessions.Web.Middleware;

/// <summary>A response body that sends nothing before the session is committed, and nothing at all if the response is refused.</summary>
internal sealed class HeldBackBody(IHttpResponseBodyFeature inner, RequestAnswer answer)
    : StreamResponseBodyFeature(new HeldBackStream(inner, answer), inner), IHttpResponseBodyFeature
{
    PipeWriter IHttpResponseBodyFeature.Writer => field ??= new HeldBackWriter(Writer, Stream);

    public override async Task StartAsync(CancellationToken cancellationToken = default) =>
        await ((HeldBackStream)Stream).OpenAsync(cancellationToken);

    public override async Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken)
    {
        // What was written before the file must be sent before it.
        await FlushWriterAsync();
        if (await ((HeldBackStream)Stream).OpenAsync(cancellationToken))
            await PriorFeature!.SendFileAsync(path, offset, count, cancellationToken);
    }

    public override async Task CompleteAsync()
    {
        await base.CompleteAsync();
        await PriorFeature!.CompleteAsync();
    }

    /// <summary>Sends what was written but not flushed. The response does not end with that, since others may still write to it.</summary>
    public async ValueTask FlushWriterAsync()
    {
        if (Writer.UnflushedBytes > 0) await Writer.FlushAsync();
    }

    private sealed class HeldBackStream(IHttpResponseBodyFeature inner, RequestAnswer answer) : Stream
    {
        private bool _isOpen;

        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        /// <summary>The first call commits the session and starts the response. Returns false if the body must be thrown away.</summary>
        public async ValueTask<bool> OpenAsync(CancellationToken cancellationToken)
        {
            if (!_isOpen)
            {
                await answer.CommitFirstAsync();
                // When the response starts, callbacks of others run. Ours commits their changes (such as TempData), and may miss its level.
                await inner.StartAsync(cancellationToken);
                _isOpen = true;
            }

            return !answer.IsRefused;
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (await OpenAsync(cancellationToken)) await inner.Stream.WriteAsync(buffer, cancellationToken);
        }

        public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
            => WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override async Task FlushAsync(CancellationToken cancellationToken)
        {
            if (await OpenAsync(cancellationToken)) await inner.Stream.FlushAsync(cancellationToken);
        }

        // Blocks the thread, as the server's own stream does. The server refuses synchronous writes unless the application allows them.
        public override void Write(byte[] buffer, int offset, int count)
        {
            if (Blocking.Wait(OpenAsync(CancellationToken.None).AsTask())) inner.Stream.Write(buffer, offset, count);
        }

        public override void Flush()
        {
            if (Blocking.Wait(OpenAsync(CancellationToken.None).AsTask())) inner.Stream.Flush();
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }

    /// <summary>
    /// Sends the header when it is flushed before there is a body, as the server's own writer does. A gRPC client may wait for that. The
    /// writer of a stream does nothing then.
    /// </summary>
    private sealed class HeldBackWriter(PipeWriter inner, Stream stream) : PipeWriter
    {
        public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

        public override long UnflushedBytes => inner.UnflushedBytes;

        public override void Advance(int bytes) => inner.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        public override ValueTask CompleteAsync(Exception? exception = null) => inner.CompleteAsync(exception);

        public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default) =>
            inner.WriteAsync(source, cancellationToken);

        public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            if (inner.UnflushedBytes > 0) return await inner.FlushAsync(cancellationToken);
            await stream.FlushAsync(cancellationToken);
            return default;
        }
    }
}
