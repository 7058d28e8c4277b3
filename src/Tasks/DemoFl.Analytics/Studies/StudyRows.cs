using DemoFl.Privacy;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A site's rows in a cohort, with the values of expressions computed on demand. Its arrays are shared with the table and between rounds,
/// so no caller may change one. Not thread-safe.
/// </summary>
internal sealed class StudyRows
{
    private readonly Dictionary<string, double[]> _columns = [];
    private readonly Dictionary<int, double[]> _fields = [];
    private readonly List<(string Kind, object?[] Sources, object Value)> _prepared = [];

    /// <summary>Whether the rows have left the table's order, so that reading them from it would miss the processor's cache.</summary>
    private readonly bool _isSorted;

    /// <inheritdoc cref="Cohort.NonZero"/>
    private readonly RowExpression[] _nonZero = [];

    /// <summary>For the result of <see cref="With"/>, the rows that have all other values; otherwise null.</summary>
    private readonly StudyRows? _original;

    private readonly Dictionary<int, double[]> _replaced = [];

    public StudyRows(OwnerTable table, int[] used, int missing, CountNoise noise)
    {
        Table = table;
        Noise = noise;
        Used = used;
        Missing = missing;
        Digest = table.RowHashesOf(used);
    }

    public StudyRows(OwnerTable table, Cohort cohort, CountNoise noise)
    {
        Table = table;
        Noise = noise;
        _nonZero = cohort.NonZero;
        Used = [.. WeightedRows()];
        if (cohort.Filter is { } filter)
        {
            // A row whose filter is unknown counts as missing, below.
            Keep(filter, value => value != 0);
        }

        int eligible = Count;
        foreach (var variable in cohort.Selecting.Append(cohort.Filter).OfType<RowExpression>().DistinctBy(v => v.Key))
        {
            Keep(variable, value => !double.IsNaN(value));
        }

        Missing = eligible - Count;
        if (cohort.WeightedStrata is { } strataOf)
        {
            Used = [.. strataOf(this).SelectMany(stratum => stratum).Select(row => Used[row]).Order()];
        }

        if (cohort.SortedBy is { } key)
        {
            int[] sorted = [.. Used];
            Array.Sort(Array.ConvertAll(Evaluate(key), value => -value), sorted);
            Used = sorted;
            _isSorted = true;
        }

        Digest = table.RowHashesOf(Used);
        Unit = cohort.Unit;
    }

    private StudyRows(StudyRows original, Dictionary<int, double[]> replaced)
    {
        Table = original.Table;
        Noise = original.Noise;
        Used = original.Used;
        Missing = original.Missing;
        Digest = original.Digest;
        Unit = original.Unit;
        Cancellation = original.Cancellation;
        _original = original;
        _replaced = replaced;
        _prepared = original._prepared;
    }

    public OwnerTable Table { get; }

    /// <summary>The indices in <see cref="Table"/>. Only a constructor sets them, which forgets all values of the earlier ones.</summary>
    public int[] Used
    {
        get;
        private set
        {
            field = value;
            _columns.Clear();
            _fields.Clear();
            _prepared.Clear();
        }
    }

    /// <summary>These rows by person; null if each row of the table is a different person.</summary>
    public PersonRows? Persons =>
        field ??= _original?.Persons ?? (Table.Persons is { } persons ? new PersonRows(persons, Used, Table.RowHashes) : null);

    /// <summary>Identifies the set of rows.</summary>
    public ulong Digest { get; }

    public CountNoise Noise { get; }

    /// <summary>The rows that <see cref="RowSuppression"/> has removed.</summary>
    public int Dropped { get; init; }

    public int Count => Used.Length;

    /// <summary>The rows left out for a missing value.</summary>
    public int Missing { get; }

    /// <summary>The same with noise.</summary>
    public long NoisyMissing => Missing + Noise.Of(Digest, 1, Digest);

    /// <summary>Cancelled when the current round ends. Checked whenever a variable is taken.</summary>
    public CancellationToken Cancellation { get; set; }

    /// <summary>Supplies the values of variables that are not computed row by row, and null for others.</summary>
    public Func<RowExpression, double[]?>? Supplier { get; set; }

    /// <summary>Runs trained models; null if the party has been given none.</summary>
    public ModelRunner? Runner { get; set; }

    /// <summary>Reads the times at which the site's earlier curves have had steps.</summary>
    public Func<double[]> LoggedEdges { get; set; } = () => [];

    private RowExpression? Unit { get; init; }

    public double[] this[RowExpression variable]
    {
        get
        {
            Cancellation.ThrowIfCancellationRequested();
            if (!_columns.TryGetValue(variable.Key, out double[]? column))
            {
                bool isAsInOriginal = _original is not null && !variable.Fields.Overlaps(_replaced.Keys);
                column = Supplier?.Invoke(variable) ?? (isAsInOriginal ? _original![variable] : Evaluate(variable));
                _columns[variable.Key] = column;
            }

            return column;
        }
    }

    /// <summary>The same rows with other values in some fields, none of which selects or sorts them.</summary>
    public StudyRows With(Dictionary<int, double[]> fields) => new(this, fields);

    /// <summary>The rows whose index meets a condition, in the same order. They take their values from these rows.</summary>
    public StudyRows Where(Func<int, bool> holds)
    {
        int[] kept = [.. Enumerable.Range(0, Count).Where(holds)];
        return new StudyRows(Table, Array.ConvertAll(kept, row => Used[row]), Missing, Noise)
        {
            Cancellation = Cancellation,
            Supplier = variable => this[variable] is var all ? Array.ConvertAll(kept, row => all[row]) : null,
        };
    }

    /// <summary>The table's rows that the filter does not reject, split by whether it or one of these is missing.</summary>
    public (StudyRows Complete, StudyRows Incomplete) SplitByMissing(RowExpression? filter, IEnumerable<RowExpression> required)
    {
        var passes = TableReaderOf(filter ?? RowExpression.One);
        Func<int, double>[] values = [passes, .. required.DistinctBy(variable => variable.Key).Select(TableReaderOf)];
        var eligible = WeightedRows().Where(row => passes(row) != 0);
        var byGap = eligible.ToLookup(row => Array.Exists(values, at => double.IsNaN(at(row))));
        return (RowsOf(byGap[false]), RowsOf(byGap[true]));

        StudyRows RowsOf(IEnumerable<int> rows) => new(Table, [.. rows], missing: 0, Noise) { Cancellation = Cancellation, Unit = Unit };
    }

    /// <summary>The values of a schema field.</summary>
    public double[] ValuesOf(int field)
    {
        if (_original is not null)
        {
            return _replaced.GetValueOrDefault(field) ?? _original.ValuesOf(field);
        }

        if (!_fields.TryGetValue(field, out double[]? values))
        {
            values = IsWholeTable() ? Table[field] : ColumnMath.Gather(Table[field], Used);
            _fields[field] = values;
        }

        return values;
    }

    /// <summary>Computes a variable row by row, without storing it.</summary>
    public Func<int, double> ReaderOf(RowExpression variable)
    {
        if (_isSorted || _original is not null || variable.UnchangedField is not null)
        {
            return OwnerTable.ReaderOf(variable, ValuesOf);
        }

        var valueAt = TableReaderOf(variable);
        int[] used = Used;
        return index => valueAt(used[index]);
    }

    /// <summary>The same as <see cref="ReaderOf"/>, for a pass by blocks.</summary>
    public DesignColumn ColumnOf(RowExpression variable) =>
        variable.UnchangedField is { } field ? DesignColumn.Of(ValuesOf(field)) : DesignColumn.Of(ReaderOf(variable));

    /// <summary>Computes something once for all rounds. Other sources are another entry, even with equal values.</summary>
    /// <param name="kind">Names the computation.</param>
    /// <param name="sources">All that it reads: columns of these rows, or results of this method. They are compared by reference.</param>
    /// <param name="prepare">The computation. If it throws, nothing is kept.</param>
    public T Prepared<T>(string kind, object?[] sources, Func<T> prepare)
        where T : notnull
    {
        foreach (var known in _prepared)
        {
            if (known.Kind == kind && known.Sources.SequenceEqual(sources, ReferenceEqualityComparer.Instance))
            {
                return (T)known.Value;
            }
        }

        var value = prepare();
        _prepared.Add((kind, sources, value));
        return value;
    }

    /// <summary>
    /// The table's rows that the filter does not reject, and in which a variable is missing although none of its cells is. The label
    /// keys the noise, so that counts of different kinds over the same columns do not share it.
    /// </summary>
    public long CountUndefined(RowExpression variable, RowExpression? filter, bool withNoise, string label = "undefined")
    {
        var valueAt = TableReaderOf(variable);
        var passes = TableReaderOf(filter ?? RowExpression.One);
        var tally = default(CellTally);
        foreach (int row in WeightedRows())
        {
            if (RowExpression.IsUndefined(valueAt(row)) && passes(row) != 0 && HasAllCells(row))
            {
                tally.Add(Table.RowHashes[row]);
            }
        }

        return tally.Count + (withNoise ? Noise.Of(DigestOf(label, variable.Fields) - Digest, 0, tally.Rows) : 0);

        bool HasAllCells(int row) => variable.Fields.All(field => !double.IsNaN(Table[field][row]));
    }

    /// <summary>The table's row indices in each category.</summary>
    public IEnumerable<int[]> GroupsOf(RowExpression factor)
    {
        IEnumerable<(int Index, double Category)> rows = Used.Zip(this[factor]);
        var known = rows.Where(row => !double.IsNaN(row.Category));
        return known.GroupBy(row => row.Category, row => row.Index, (_, indices) => indices.ToArray());
    }

    /// <summary>The persons with a row that meets a condition, or such groups if those are fewer. Counting stops at a limit.</summary>
    public int CountUnits(Func<int, bool> holds, int limit)
    {
        var rows = Enumerable.Range(0, Count).Where(holds);
        double[]? units = Unit is null ? null : this[Unit];
        int count = (units is null ? rows : rows.DistinctBy(row => units[row])).Take(limit).Count();
        return Table.Persons is { } persons ? rows.DistinctBy(row => persons[Used[row]]).Take(count).Count() : count;
    }

    public IEnumerable<long> Tabulate(Tabulation tabulation, bool withNoise)
    {
        var cells = Tally(tabulation);
        for (int cell = 1; tabulation.IsCumulative && cell < cells.Length; cell++)
        {
            cells[cell].Count += cells[cell - 1].Count;
            cells[cell].Rows += cells[cell - 1].Rows;
        }

        ulong columns = tabulation
            .Variables.SelectMany(v => v.Fields)
            .Distinct()
            .Aggregate(Mixing.Of(Digest), (sum, f) => sum + Table.DigestOf(f));
        if (!withNoise)
        {
            return cells.Select(cell => (long)cell.Count);
        }

        var keys = tabulation.KeysIn(Table);
        return cells.Zip(keys, (cell, key) => cell.Count + Noise.Of(columns, HashOf(key), cell.Rows));
    }

    /// <summary>A digest of a question and the data that it reads.</summary>
    public ulong DigestOf(string question, IEnumerable<int> fields) =>
        fields.Aggregate(HashOf(question) + Digest, (sum, f) => sum + Table.DigestOf(f));

    /// <summary>Ignores case and spacing, as the matching of columns and categories does.</summary>
    private static ulong HashOf(string text) =>
        text.ToUpperInvariant()
            .Where(letter => !char.IsWhiteSpace(letter) && letter != '_')
            .Aggregate(0UL, (hash, letter) => Mixing.Of(hash ^ letter));

    /// <summary>A screen counts the fewer of persons and groups, because the analyst chooses the groups.</summary>
    private CellTally[] Tally(Tabulation tabulation)
    {
        var cells = new CellTally[tabulation.Labels.Length];
        var cellOf = tabulation.Classify(this);
        var persons = tabulation.IsScreen ? Persons?.Mergeable(cells.Length, cellOf, tabulation.MergedUpTo) : null;
        double[]? units = tabulation.IsScreen && Unit is not null ? this[Unit] : null;
        if (persons is not null && units is null)
        {
            return persons;
        }

        var seen = new HashSet<(int, double)>();
        ulong[] hashes = Prepared("hashes", [], () =>
            IsWholeTable() ? Table.RowHashes : Array.ConvertAll(Used, row => Table.RowHashes[row])
        );
        for (int row = 0; row < hashes.Length; row++)
        {
            if (cellOf(row) is >= 0 and int cell && (units is null || seen.Add((cell, units[row]))))
            {
                cells[cell].Add(hashes[row]);
            }
        }

        return persons is null
            ? cells
            : [.. cells.Zip(persons, (ofUnits, ofPersons) => ofPersons.Count < ofUnits.Count ? ofPersons : ofUnits)];
    }

    /// <summary>Computes a variable by a row's index in the table.</summary>
    private Func<int, double> TableReaderOf(RowExpression variable) => OwnerTable.ReaderOf(variable, field => Table[field]);

    /// <summary>The table's rows without those whose weight is 0.</summary>
    private IEnumerable<int> WeightedRows()
    {
        var rows = Enumerable.Range(0, Table.Rows);
        foreach (var weightAt in _nonZero.Select(TableReaderOf))
        {
            rows = rows.Where(row => weightAt(row) != 0);
        }

        return rows;
    }

    private bool IsWholeTable()
    {
        int[] used = Used;
        int inOrder = 0;
        while (inOrder < used.Length && used[inOrder] == inOrder)
        {
            inOrder++;
        }

        return inOrder == Table.Rows;
    }

    private void Keep(RowExpression variable, Predicate<double> holds)
    {
        double[] values = Evaluate(variable);
        if (!Array.TrueForAll(values, holds))
        {
            Used = [.. Used.Where((_, i) => holds(values[i]))];
        }
    }

    private double[] Evaluate(RowExpression variable)
    {
        if (variable.UnchangedField is { } field)
        {
            return ValuesOf(field);
        }

        double[] values = new double[Count];
        ColumnOf(variable).CopyTo(0, values);
        return values;
    }
}
