namespace DemoFl.Measurements.Figures.Growth;

/// <summary>Cost of a round at one size, with three leaders.</summary>
/// <param name="Parties">n.</param>
/// <param name="Parameters">d.</param>
/// <param name="Layout">The aggregation mode.</param>
/// <param name="Seconds">Median round time.</param>
/// <param name="ServerMegabytes">Peak memory growth of the server.</param>
/// <param name="LeaderMegabytes">Peak memory growth of a leader, which is also a party.</param>
/// <param name="ServerBytes">Server traffic per round in both directions, in MB.</param>
/// <param name="LeaderBytes">A leader's traffic in that role, in MB.</param>
/// <param name="PartyBytes">A party's traffic: one model and one update.</param>
internal sealed record GrowthPoint(
    int Parties,
    int Parameters,
    Layout Layout,
    double Seconds,
    double ServerMegabytes,
    double LeaderMegabytes,
    double ServerBytes,
    double LeaderBytes,
    double PartyBytes
);
