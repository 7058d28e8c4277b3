namespace DemoFl.Measurements.Bench.Scale;

/// <summary>How many nodes and how much of everything the scale suite takes.</summary>
/// <param name="SetUpNodes">Nodes that join, elect and agree keys.</param>
/// <param name="SetUps">How often they do, and how often where it is the number of leaders that grows.</param>
/// <param name="GrowingNodes">N of the set-ups that show how cost grows with it.</param>
/// <param name="GrowingLeaders">N_l of those that show how it grows with that.</param>
/// <param name="Uploading">Parties that send vectors while heartbeats are timed, in how many rounds, and how often that is repeated.</param>
/// <param name="Crowded">Parties of the round that exceeds the vectors' memory.</param>
/// <param name="Dimension">d of both.</param>
/// <param name="LargeDimension">d of the large model.</param>
internal sealed record ScaleEffort(
    int SetUpNodes, (int ByNodes, int ByLeaders) SetUps, int[] GrowingNodes, int[] GrowingLeaders, (int Parties, int Rounds, int Times) Uploading, int Crowded, int Dimension,
    int LargeDimension)
{
    /// <summary>N where N_l grows: enough that a set-up takes longer than the machine's moods.</summary>
    public int NodesOfLeaders => Math.Min(SetUpNodes, 300);

    /// <summary>Shows that everything runs; its figures mean nothing.</summary>
    public static ScaleEffort Quick { get; } = new(
        SetUpNodes: 10, SetUps: (1, 1), [5, 10], [1, 2], Uploading: (5, 2, 1), Crowded: 10, Dimension: 20_000, LargeDimension: 100_000);

    /// <summary>Some minutes.</summary>
    public static ScaleEffort Full { get; } = new(
        SetUpNodes: 1000, SetUps: (3, 15), [10, 100, 1000, 3000, 10_000], [1, 3, 5, 7, 9], Uploading: (100, 8, 5), Crowded: 1000, Dimension: 1_000_000,
        LargeDimension: 25_000_000);
}
