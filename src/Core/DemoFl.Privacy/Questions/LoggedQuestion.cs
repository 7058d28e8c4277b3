using System.Text.Json.Serialization;

namespace DemoFl.Privacy;

/// <summary>An entry of the <see cref="QuestionLog"/>.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Author">The job's author as the server names it; empty if unknown.</param>
/// <param name="Text">The question, for the owner.</param>
/// <param name="Level">The name of its protection level.</param>
/// <param name="MinRows">The minimum row count m.</param>
/// <param name="Sites">The ids of all parties; empty for a filter of training, whose parties vary.</param>
/// <param name="Subsets">The sets of this owner's rows that the answer sums over, the main one first.</param>
internal sealed record LoggedQuestion(
    string Run,
    string Author,
    string Text,
    string Level,
    int MinRows,
    string[] Sites,
    RowSetSketch[] Subsets
)
{
    /// <summary>Counts from 1. A question that covers further subsets in later rounds has several entries.</summary>
    public int Number { get; init; }

    public DateTimeOffset Time { get; init; }

    /// <summary>The roster's name for each of the sites' ids, if any, since a later roster lacks a site that has left.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string?>? SiteNames { get; init; }

    public DifferencingFlag[] Flags { get; init; } = [];

    /// <summary>Flags this question if subtracting the other's answer would expose a few rows or one site; otherwise null.</summary>
    public DifferencingFlag? Against(LoggedQuestion other)
    {
        if ((Sites is []) != (other.Sites is []))
        {
            return null;
        }

        int sites = Sites.Except(other.Sites).Count() + other.Sites.Except(Sites).Count();
        var pairs = Subsets.SelectMany(_ => other.Subsets, (own, others) => (Own: own, Other: others));
        var distances = pairs.Select(pair => pair.Own.DistanceBelow(MinRows, pair.Other));
        int[] close = [.. distances.OfType<int>()];
        int rows = close.Where(distance => distance > 0).DefaultIfEmpty().Min();
        int persons = 0;
        if (rows == 0)
        {
            persons = pairs.Min(pair => pair.Own.PersonsBelow(MinRows, pair.Other)) ?? 0;
        }

        bool isFlagged = rows > 0 || persons > 0 || (sites == 1 && close.Length > 0);
        return isFlagged ? new DifferencingFlag(other.Number, rows, sites) { Persons = persons } : null;
    }
}

/// <summary>A possible differencing attack.</summary>
/// <param name="Question">The other question's number; its own if two subsets of one question are close.</param>
/// <param name="Rows">The number of this owner's rows by which they differ.</param>
/// <param name="Sites">The number of sites by which they differ.</param>
internal sealed record DifferencingFlag(int Question, int Rows, int Sites)
{
    /// <summary>The number of this owner's persons by which they differ, if those are few and their rows are not; otherwise 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Persons { get; init; }
}
