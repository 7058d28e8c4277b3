namespace DemoFl.Analytics.Studies;

/// <summary>Collects the times at which a question's coarse curves have steps. A site logs them before it answers another round.</summary>
internal sealed class CurveEdges
{
    /// <summary>Empty until the replay has reached <see cref="Declare"/>.</summary>
    public double[] Times { get; private set; } = [];

    /// <summary>Whether the times keep their distance from an edge in a site's log; null if they were chosen without the logs.</summary>
    public Predicate<double>? WasConsidered { get; private set; }

    public void Declare(IEnumerable<double> times, Predicate<double>? wasConsidered = null)
    {
        Times = [.. times.Distinct().Order()];
        WasConsidered = wasConsidered;
    }
}
