namespace DemoFl.Privacy;

/// <summary>A project's entry in a dataset's disclosure log.</summary>
/// <param name="Id">The ID of its request.</param>
/// <param name="Used">The use by all its jobs.</param>
/// <param name="Asked">The keys of its questions, whose number its limit bounds. Repeating one costs nothing.</param>
/// <param name="Charged">The keys of its newest other charges. Repeating one of those, as after a crash, costs nothing.</param>
/// <param name="Tables">A sketch of each version of the table that it has had answers from.</param>
internal sealed record ProjectUse(string Id, ProjectCounts Used, string[] Asked, string[] Charged, RowSetSketch.PersonSet[] Tables)
{
    /// <summary>Bounds the log, which is written at each charge.</summary>
    public const int MaxCharged = 1_000;

    public static ProjectUse None(string id) => new(id, new ProjectCounts(), Asked: [], Charged: [], Tables: []);

    /// <summary>The entries of two logs, of which the later one has usually inherited the other's counts before.</summary>
    public static ProjectUse[] Merge(ProjectUse[] heir, ProjectUse[] earlier) =>
        [.. heir.Concat(earlier).GroupBy(use => use.Id, (_, uses) => uses.Aggregate(Larger))];

    private static ProjectUse Larger(ProjectUse one, ProjectUse other) =>
        one with
        {
            Used = ProjectCounts.Combine(one.Used, other.Used, Math.Max),
            Tables = [.. one.Tables.UnionBy(other.Tables, table => table.Checksum)],
        };
}
