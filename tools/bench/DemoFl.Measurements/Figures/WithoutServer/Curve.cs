namespace DemoFl.Measurements.Figures.WithoutServer;

/// <summary>Who coordinates a run.</summary>
internal enum Coordination
{
    /// <summary>An elected institution; there is no server.</summary>
    Institutions,

    /// <summary>A server.</summary>
    Server,

    /// <summary>A server, once more with the same seed: what two runs of the same job differ by anyway.</summary>
    ServerAgain,
}

/// <summary>One run, round by round.</summary>
/// <param name="Partition">How examples were dealt out.</param>
/// <param name="Coordination">Who coordinated.</param>
/// <param name="Seed">From which first model, dealing and shuffles follow.</param>
/// <param name="Aborted">Rounds that changed nothing; their numbers are used up, and what is drawn in later rounds follows from the number.</param>
/// <param name="Absent">Updates that were not in the sum of their round, over all rounds; for a comparison there should be none.</param>
/// <param name="Accuracy">Share of the test examples classified correctly after each round.</param>
internal sealed record Curve(string Partition, Coordination Coordination, ulong Seed, int Aborted, int Absent, IReadOnlyList<double> Accuracy)
{
    /// <summary>The round in which two runs are furthest apart, from 1, and by how much, as a share.</summary>
    public (int Round, double Distance) FurthestFrom(Curve other) =>
        Accuracy.Zip(other.Accuracy, (one, another) => Math.Abs(one - another)).Select((distance, i) => (i + 1, distance)).MaxBy(d => d.distance);
}

/// <summary>Everything measured.</summary>
/// <param name="DataSet">The data set.</param>
/// <param name="Job">The settings that all runs share.</param>
/// <param name="Curves">By partition, seed and coordination.</param>
internal sealed record CurveRecord(string DataSet, SortedDictionary<string, string> Job, IReadOnlyList<Curve> Curves)
{
    public Curve? Find(string partition, Coordination coordination, ulong seed) =>
        Curves.FirstOrDefault(c => c.Partition == partition && c.Coordination == coordination && c.Seed == seed);
}
