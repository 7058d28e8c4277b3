using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>The distinct schema violations of a file.</summary>
internal sealed class MisfitList
{
    private const int Most = 100_000;
    private const int MostOfAField = 1_000;
    private const int Shown = 12;

    /// <summary>The largest share of rows that rare values may have: among categories, and among numbers or dates.</summary>
    internal const double RareCategories = 0.9,
        RareText = 0.1;

    private readonly Dictionary<(MisfitKind, string, string), Misfit> _found = [];
    private readonly Dictionary<(MisfitKind, string, string), List<int>> _rows = [];
    private readonly Dictionary<(MisfitKind, string), Misfit> _totals = [];
    private readonly Dictionary<string, int> _different = new(StringComparer.Ordinal);

    /// <summary>Violations in order of first occurrence; at most 1,000 per field, so that no field crowds out another.</summary>
    public ImmutableArray<Misfit> All => [.. _found.Values.Except(Rare)];

    /// <summary>The values that their field's <c>rareAs</c> accepts. Frequent ones, or too many of them, remain violations.</summary>
    internal IEnumerable<Misfit> Rare
    {
        get
        {
            var candidates = _found.Values.Where(m => MayBeRare(m.Kind, m.Field, m.Cell));
            var byField = candidates.GroupBy(m => (m.Kind, m.Field.Name));
            return byField.Where(HasFewRareRows).SelectMany(misfits => misfits.Where(IsRare));
        }
    }

    /// <summary><see cref="All"/> and <see cref="Rare"/>.</summary>
    internal IEnumerable<Misfit> WithRare => _found.Values;

    /// <summary>Returns the number of rows read so far.</summary>
    internal Func<long> CountRows { get; set; } = () => 0;

    /// <summary>The persons of the rows read so far; null if they are not tracked.</summary>
    internal PersonReader? Persons { get; set; }

    /// <summary>Number of violations omitted from <see cref="All"/>.</summary>
    public long Others { get; private set; }

    /// <summary>One sentence for each column and kind of violation, with its row count and what a model makes of such cells.</summary>
    internal IEnumerable<Diagnostic> PredictionWarnings =>
        _totals.Values.Select(total => ModelCodes.CellsOutsideSchema.Of($"{total.Field.Name}: {total.Kind}", total.PredictionWarning));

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

        // Accepted values must not crowd out a violation.
        string quota = MayBeRare(kind, field, cell) ? $"{field.Name}\0rare" : field.Name;
        if (_found.TryGetValue(key, out var earlier))
        {
            _found[key] = earlier with { Count = earlier.Count + 1 };
        }
        else if (_found.Count < Most && _different.GetValueOrDefault(quota) is < MostOfAField and var different)
        {
            _different[quota] = different + 1;
            _found.Add(key, new Misfit(kind, field, cell, line, 1));
        }
        else
        {
            Others++;
            return;
        }

        if (Persons is { HasCandidates: true, Rows: > 0 and int rows })
        {
            _rows.TryAdd(key, []);
            _rows[key].Add(rows - 1);
        }
    }

    /// <summary>The number of persons who have one of these violations.</summary>
    internal long CountPersons(params IEnumerable<Misfit> misfits)
    {
        if (Persons?.Find() is not { } persons)
        {
            return misfits.Sum(m => m.Count);
        }

        var rows = misfits.SelectMany(m => _rows.GetValueOrDefault((m.Kind, m.Field.Name, m.Cell), []));
        return rows.DistinctBy(row => persons[row]).Count();
    }

    private bool IsRare(Misfit misfit) => misfit.Count < FieldDraft.LeastRows || CountPersons(misfit) < FieldDraft.LeastRows;

    /// <summary>Whether a field's violations of one kind, without the frequent values, are within their share of all rows.</summary>
    private bool HasFewRareRows(IGrouping<(MisfitKind Kind, string Name), Misfit> misfits)
    {
        long frequentRows = misfits.Where(m => !IsRare(m)).Sum(m => m.Count);
        long rareRows = _totals[misfits.Key].Count - frequentRows;
        double largestShare = misfits.Key.Kind == MisfitKind.NoLevel ? RareCategories : RareText;
        return rareRows <= largestShare * CountRows();
    }

    /// <summary>Refuses a file that does not fit.</summary>
    /// <exception cref="MisfitException">There are violations; the message lists them and the fix.</exception>
    public void RequireNone(string path)
    {
        var all = All;
        if (all.IsEmpty)
        {
            return;
        }

        string more = all.Length > Shown || Others > 0 ? $"\n  ... and {all.Length - Math.Min(Shown, all.Length) + Others} more" : "";
        throw new MisfitException(
            $"{path} does not fit the schema:\n  {string.Join("\n  ", all.Take(Shown))}{more}\nSee what `demofl data check` proposes for it, or correct the file."
        )
        {
            // The choice does not depend on the order of the rows.
            First = all.OrderBy(m => m.Kind != MisfitKind.NoColumn)
                .ThenBy(m => m.Field.Name, StringComparer.Ordinal)
                .ThenBy(m => m.Kind)
                .First(),
        };
    }

    /// <summary>Whether a cell is text without a better reading. A number or date in another notation needs a mapping instead.</summary>
    internal static bool IsPlainText(MisfitKind kind, string cell) =>
        kind switch
        {
            MisfitKind.NoNumber => QuantityText.Read(cell) is null && NumberParser.Read(cell) is null,
            MisfitKind.NoDate => !DateText.HasShortYear(cell) && DateText.Read(cell)?.Days(monthFirst: false) is null,
            _ => false,
        };

    private static bool MayBeRare(MisfitKind kind, SchemaField field, string cell) =>
        field.RareAs is not null && (kind == MisfitKind.NoLevel || IsPlainText(kind, cell));
}
