namespace DemoFl.Privacy;

/// <summary>A project's limits, its use, or the cost of one answer.</summary>
/// <param name="Questions">The different questions, summaries and filters of training, whether or not they were answered.</param>
/// <param name="Calls">The calls of site functions, including failed ones.</param>
/// <param name="Numbers">The numbers that those calls have asked for.</param>
/// <param name="ReleasedRows">The rows of the site's own tables from released functions.</param>
/// <param name="Rounds">The rounds of training, trees and evaluation.</param>
internal sealed record ProjectCounts(long Questions = 0, long Calls = 0, long Numbers = 0, long ReleasedRows = 0, long Rounds = 0)
{
    /// <summary>The highest limit. No sum of a few such numbers overflows.</summary>
    public const long Most = 1_000_000_000_000;

    public static ProjectCounts Combine(ProjectCounts one, ProjectCounts other, Func<long, long, long> combine)
    {
        var pairs = one.Named().Zip(other.Named());
        long[] counts = [.. pairs.Select(pair => combine(pair.First.Count, pair.Second.Count))];
        return new ProjectCounts(counts[0], counts[1], counts[2], counts[3], counts[4]);
    }

    /// <summary>What these limits leave after a use.</summary>
    public ProjectCounts After(ProjectCounts used) => Combine(this, used, (limit, count) => Math.Max(0, limit - count));

    /// <summary>Each count with its noun.</summary>
    public (string Noun, long Count)[] Named() =>
        [("questions", Questions), ("calls", Calls), ("numbers", Numbers), ("released rows", ReleasedRows), ("rounds", Rounds)];
}
