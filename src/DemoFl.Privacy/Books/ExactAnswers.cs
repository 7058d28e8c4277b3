using System.Collections.Immutable;

namespace DemoFl.Privacy;

/// <summary>A disclosure-log entry for exact sums over a dataset.</summary>
/// <param name="Group">Identifies the set of aggregated parties, including this one.</param>
/// <param name="Least">The minimum row count m that applied.</param>
/// <param name="Columns">Sketches of the columns read, by name.</param>
public sealed record ExactAnswers(string Group, int Least, ImmutableSortedDictionary<string, ColumnVersion> Columns)
{
    internal const string OtherGroup =
        "its dataset has answered exact sums together with other parties, and differencing would expose one party's data; "
        + $"query exactly the same parties as before, {OtherLevels}";

    private const string OtherLevels = "or ask at level dp or audited";

    /// <summary>Returns a refusal if differencing against the earlier entry would expose a few rows; otherwise null.</summary>
    internal string? RefusalAfter(ExactAnswers earlier)
    {
        string[] shared = [.. Columns.Keys.Where(key => !SketchKeys.IsByPerson(key) && earlier.Columns.ContainsKey(key))];
        var compared = shared.Except(shared.SelectMany(SketchKeys.SupersededBy)).ToList();

        // Features only link a query to the preparation of training, which has no other sketches.
        bool areQueries = !Columns.Keys.All(SketchKeys.IsFeature) && !earlier.Columns.Keys.All(SketchKeys.IsFeature);
        compared.RemoveAll(key => areQueries && SketchKeys.IsFeature(key));
        var changes = compared.ConvertAll(key => Columns[key].ChangedRows(earlier.Columns[key]));
        if (
            changes.Exists(IsFew)
            || compared.Exists(key => key != SketchKeys.Rows && IsFew(Columns[key].ChangedValues(earlier.Columns[key])))
        )
        {
            return $"a column of its dataset differs in fewer than {Least} rows from an earlier exact answer (empty cells and zeros do "
                + $"not count); use the same rows, ask again when more have changed, {OtherLevels}";
        }

        if (compared.Where((_, i) => changes[i] > 0).Any(key => IsFew(ChangedPersons(earlier, key))))
        {
            return $"a column of its dataset differs in the rows of fewer than {Least} persons from an earlier exact answer; "
                + $"use the same rows, ask again when more have changed, {OtherLevels}";
        }

        return areQueries && changes.Count > 0 && Least != earlier.Least && changes.TrueForAll(rows => rows == 0)
            ? $"its dataset has answered exact sums with --min-rows {earlier.Least}, and differencing against {Least} would expose rows; "
                + $"ask with --min-rows {earlier.Least}"
            : null;

        bool IsFew(long rows) => rows > 0 && rows < Least;
    }

    /// <summary>Whether the earlier entry already covers this one.</summary>
    internal bool AreIn(ExactAnswers earlier)
    {
        return Group == earlier.Group && Least == earlier.Least && Columns.All(column => IsCovered(column.Key, column.Value));

        bool IsCovered(string key, ColumnVersion sketch) =>
            earlier.Columns.TryGetValue(key, out var known) ? known.ChangedRows(sketch) == 0 : SketchKeys.IsByPerson(key);
    }

    /// <summary>A lower bound on the persons whose values have changed; 0 if neither entry is of a table that repeats persons.</summary>
    private long ChangedPersons(ExactAnswers earlier, string key)
    {
        var now = Columns.GetValueOrDefault(SketchKeys.ByPerson(key));
        var before = earlier.Columns.GetValueOrDefault(SketchKeys.ByPerson(key));
        return now is null && before is null ? 0 : (now ?? Columns[key]).ChangedValues(before ?? earlier.Columns[key]);
    }
}
