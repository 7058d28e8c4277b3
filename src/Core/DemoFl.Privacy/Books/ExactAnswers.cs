using System.Collections.Immutable;

namespace DemoFl.Privacy;

/// <summary>A disclosure-log entry for exact sums over a dataset.</summary>
/// <param name="Group">Identifies the set of aggregated parties, including this one.</param>
/// <param name="Least">The minimum row count m that applied.</param>
/// <param name="Columns">Sketches of the columns read, by name.</param>
internal sealed record ExactAnswers(string Group, int Least, ImmutableSortedDictionary<string, ColumnVersion> Columns)
{
    internal const string OtherGroup =
        "its dataset has answered exact sums together with other parties, and differencing would expose one party's data; "
        + $"query exactly the same parties as before, {OtherLevels}";

    private const string OtherLevels = "or ask at level dp or audited";

    /// <summary>Whether a job's code has answered, to which no minimum count applies.</summary>
    internal bool IsOfCode => Least == 0 && !Columns.IsEmpty;

    internal bool IsOfPreparation => Columns.Keys.All(SketchKeys.IsFeature);

    internal static ExactAnswers OfCode(string group, ImmutableSortedDictionary<string, ColumnVersion> columns) =>
        new(group, Least: 0, columns);

    /// <summary>Returns a refusal if differencing against the earlier entry would expose a few rows; otherwise null.</summary>
    internal string? RefusalAfter(ExactAnswers earlier)
    {
        if (RowsRefusalAfter(earlier) is { } refusal)
        {
            return refusal;
        }

        if (Least == earlier.Least || IsOfPreparation || earlier.IsOfPreparation || earlier.IsOfCode)
        {
            return null;
        }

        var compared = KeysComparedWith(earlier);
        return compared.Count > 0 && compared.TrueForAll(key => Columns[key].ChangedRows(earlier.Columns[key]) == 0)
            ? $"its dataset has answered exact sums with --min-rows {earlier.Least}, and differencing against {Least} would expose rows; "
                + $"ask with --min-rows {earlier.Least}"
            : null;
    }

    /// <summary>Returns a refusal if a column differs from the earlier entry's in a few rows or persons; otherwise null.</summary>
    internal string? RowsRefusalAfter(ExactAnswers earlier)
    {
        var compared = KeysComparedWith(earlier);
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

        return null;

        bool IsFew(long rows) => rows > 0 && rows < Least;
    }

    /// <summary>Whether the earlier entry already covers this one.</summary>
    internal bool AreIn(ExactAnswers earlier)
    {
        return Group == earlier.Group && Least == earlier.Least && Columns.All(column => IsCovered(column.Key, column.Value));

        bool IsCovered(string key, ColumnVersion sketch) =>
            earlier.Columns.TryGetValue(key, out var known) ? known.ChangedRows(sketch) == 0 : SketchKeys.IsByPerson(key);
    }

    private List<string> KeysComparedWith(ExactAnswers earlier)
    {
        string[] shared = [.. Columns.Keys.Where(key => !SketchKeys.IsByPerson(key) && earlier.Columns.ContainsKey(key))];
        var compared = shared.Except(shared.SelectMany(SketchKeys.SupersededBy)).ToList();

        // Features only link a query to the preparation of training, which has no other sketches.
        bool areQueries = !IsOfPreparation && !earlier.IsOfPreparation;
        compared.RemoveAll(key => areQueries && SketchKeys.IsFeature(key));
        return compared;
    }

    /// <summary>A lower bound on the persons whose values have changed; 0 if neither entry is of a table that repeats persons.</summary>
    private long ChangedPersons(ExactAnswers earlier, string key)
    {
        var now = Columns.GetValueOrDefault(SketchKeys.ByPerson(key));
        var before = earlier.Columns.GetValueOrDefault(SketchKeys.ByPerson(key));
        return now is null && before is null ? 0 : (now ?? Columns[key]).ChangedValues(before ?? earlier.Columns[key]);
    }
}
