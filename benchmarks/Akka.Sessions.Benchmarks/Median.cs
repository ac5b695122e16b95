namespace Akka.Sessions.Benchmarks;

internal static class Median
{
    /// <summary>The value in the middle, or the mean of the two.</summary>
    internal static double Of(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}

/// <summary>The median of the ratios of two figures of the same rounds, and the middle half of these ratios.</summary>
internal readonly record struct Ratio(double Middle, double Low, double High)
{
    internal static Ratio Of(IReadOnlyList<double> figures, IReadOnlyList<double> baseline)
    {
        double[] ratios = [.. figures.Zip(baseline, (figure, other) => figure / other).Order()];
        return new(Median.Of(ratios), ratios[ratios.Length / 4], ratios[ratios.Length - 1 - (ratios.Length / 4)]);
    }

    public override string ToString() => FormattableString.Invariant($"{Middle:F2} ({Low:F2}–{High:F2})");
}
