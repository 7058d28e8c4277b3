using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>The distinct schema violations of a file.</summary>
public sealed class MisfitList
{
    private const int Most = 100_000;
    private const int MostOfAField = 1_000;
    private const int Shown = 12;

    private readonly Dictionary<(MisfitKind, string, string), Misfit> _found = [];
    private readonly Dictionary<(MisfitKind, string), Misfit> _totals = [];
    private readonly Dictionary<string, int> _different = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Field, string Marker), long> _doubtful = [];

    /// <summary>Violations in order of first occurrence; at most 1,000 per field, so that no field crowds out another.</summary>
    public ImmutableArray<Misfit> All => [.. _found.Values];

    /// <summary>Number of violations omitted from <see cref="All"/>.</summary>
    public long Others { get; private set; }

    /// <summary>One sentence for each column and kind of violation, with its row count and what a model makes of such cells.</summary>
    internal IEnumerable<string> PredictionWarnings =>
        _totals
            .Values.Select(total => total.PredictionWarning)
            .Concat(
                _doubtful.Select(d =>
                    $"'{d.Key.Field}' has '{d.Key.Marker}' in {d.Value} {(d.Value == 1 ? "row" : "rows")}, "
                    + "which is not among its categories. Such cells count as missing."
                )
            );

    /// <summary>Records a violation.</summary>
    public void Add(MisfitKind kind, SchemaField field, string cell = "", int line = 0)
    {
        _totals[(kind, field.Name)] = _totals.TryGetValue((kind, field.Name), out var total)
            ? total with
            {
                Count = total.Count + 1,
            }
            : new Misfit(kind, field, cell, line, 1);
        var key = (kind, field.Name, cell);
        if (_found.TryGetValue(key, out var earlier))
        {
            _found[key] = earlier with { Count = earlier.Count + 1 };
        }
        else if (_found.Count < Most && _different.GetValueOrDefault(field.Name) is < MostOfAField and var different)
        {
            _different[field.Name] = different + 1;
            _found.Add(key, new Misfit(kind, field, cell, line, 1));
        }
        else
        {
            Others++;
        }
    }

    /// <summary>Counts a missing-value marker that could be a category. It is no violation, but a prediction warns of it.</summary>
    internal void AddDoubtfulMarker(SchemaField field, string marker) =>
        _doubtful[(field.Name, marker)] = _doubtful.GetValueOrDefault((field.Name, marker)) + 1;

    /// <summary>Refuses a file that does not fit.</summary>
    /// <exception cref="MisfitException">There are violations; the message lists them and the fix.</exception>
    public void RequireNone(string path)
    {
        if (_found.Count == 0)
        {
            return;
        }

        string more = _found.Count > Shown || Others > 0 ? $"\n  ... and {_found.Count - Math.Min(Shown, _found.Count) + Others} more" : "";
        throw new MisfitException(
            $"{path} does not fit the schema:\n  {string.Join("\n  ", _found.Values.Take(Shown))}{more}\nSee what `demofl data check` proposes for it, or correct the file."
        )
        {
            // The choice does not depend on the order of the rows.
            First = _totals.Values.OrderBy(m => m.Kind != MisfitKind.NoColumn).ThenBy(m => m.Field.Name, StringComparer.Ordinal).ThenBy(m => m.Kind).First(),
        };
    }
}
