using DemoFl.Coordinator.Reports;

namespace DemoFl.Hosting.Runs;

/// <summary>What a run came to.</summary>
internal sealed record RunResult(int ExitCode, RunReport Report, string Folder)
{
    /// <inheritdoc cref="LocalOutcome.LastFailure"/>
    public string LastFailure { get; init; } = "";

    public IReadOnlyList<ReportedRound> Rounds => Report.Rounds;

    public ReportedRound? Last => Rounds.Count == 0 ? null : Rounds[^1];

    /// <summary>Bytes that one party sent in all rounds, on average.</summary>
    public double BytesPerParty => Rounds.Sum(r => (double)r.PartyBytesUp / Math.Max(1, r.Parties));

    /// <summary>The same with the leaders' sums that travelled alone.</summary>
    public double TotalBytesPerParty => Rounds.Sum(r => (double)r.BytesUp / Math.Max(1, r.Parties));
}
