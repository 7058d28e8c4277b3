namespace DemoFl.Measurements.Figures.Runs;

/// <summary>Estimates a run's remaining time.</summary>
internal sealed class RunProgress(int rounds)
{
    private const int RecentRounds = 5;

    private readonly List<double> _seconds = [];

    /// <summary>Records a round and returns the progress and estimated remaining time.</summary>
    public string Take(ReportedRound round)
    {
        _seconds.Add(round.Seconds);
        double left = Quantile.Median(_seconds.TakeLast(RecentRounds)) * (rounds - _seconds.Count);
        return $"round {_seconds.Count} of {rounds}, accuracy {round.Accuracy:0.00 %}, about {Math.Ceiling(left / 60):0} min left of this run";
    }
}
