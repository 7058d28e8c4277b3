using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>
/// Some rows of a table, grouped by person, for the counts that are compared with the minimum. A function <c>cellOf</c> takes an index
/// into those rows, and returns its cell or -1 for none. Immutable.
/// </summary>
internal sealed class PersonRows
{
    private readonly int[] _rows;
    private readonly ulong[] _rowHashes;

    /// <summary>The indices, each person's together and ascending, and where each person's begin.</summary>
    private readonly int[] _grouped,
        _starts;

    /// <param name="persons">The table's persons.</param>
    /// <param name="rows">The rows, in any order.</param>
    /// <param name="rowHashes">The table's <see cref="OwnerTable.RowHashes"/>.</param>
    public PersonRows(Persons persons, int[] rows, ulong[] rowHashes)
    {
        _rows = rows;
        _rowHashes = rowHashes;
        PersonOf = Array.ConvertAll(rows, row => persons[row]);
        _starts = new int[persons.Count + 1];
        Array.ForEach(PersonOf, person => _starts[person + 1]++);
        for (int person = 0; person < persons.Count; person++)
        {
            Count += Math.Sign(_starts[person + 1]);
            MostRows = Math.Max(MostRows, _starts[person + 1]);
            _starts[person + 1] += _starts[person];
        }

        int[] next = [.. _starts];
        _grouped = new int[rows.Length];
        for (int index = 0; index < rows.Length; index++)
        {
            _grouped[next[PersonOf[index]]++] = index;
        }
    }

    /// <summary>The persons who have one of the rows.</summary>
    public int Count { get; }

    /// <summary>The persons of the whole table.</summary>
    public int InTable => _starts.Length - 1;

    /// <summary>The most rows that one person has.</summary>
    public int MostRows { get; }

    /// <summary>The table's person for each index.</summary>
    public int[] PersonOf { get; }

    /// <summary>The indices of each person who has any.</summary>
    public IEnumerable<ArraySegment<int>> Groups
    {
        get
        {
            for (int person = 0; person < _starts.Length - 1; person++)
            {
                if (_starts[person] < _starts[person + 1])
                {
                    yield return new ArraySegment<int>(_grouped, _starts[person], _starts[person + 1] - _starts[person]);
                }
            }
        }
    }

    /// <summary>Adds up a value of each index by the table's person.</summary>
    public double[] TotalsOf(double[] values)
    {
        double[] totals = new double[InTable];
        for (int index = 0; index < values.Length; index++)
        {
            totals[PersonOf[index]] += values[index];
        }

        return totals;
    }

    /// <summary>Each person's first index in each of their cells.</summary>
    public IEnumerable<(int Index, int Cell)> FirstInCells(int cells, Func<int, int> cellOf)
    {
        int[] lastPerson = new int[cells];
        Array.Fill(lastPerson, -1);
        for (int person = 0; person < _starts.Length - 1; person++)
        {
            int found = 0;
            for (int at = _starts[person]; at < _starts[person + 1] && found < cells; at++)
            {
                if (cellOf(_grouped[at]) is >= 0 and int cell && lastPerson[cell] != person)
                {
                    lastPerson[cell] = person;
                    found++;
                    yield return (_grouped[at], cell);
                }
            }
        }
    }

    /// <summary>The persons with a row that meets a condition.</summary>
    public CellTally Having(Func<int, bool> holds) => Distinct(1, index => holds(index) ? 0 : -1)[0];

    /// <summary>The persons in each cell. One person can be in several, so these counts must not be added up.</summary>
    public CellTally[] Distinct(int cells, Func<int, int> cellOf)
    {
        var tallies = new CellTally[cells];
        foreach (var (index, cell) in FirstInCells(cells, cellOf))
        {
            tallies[cell].Add(HashOf(index));
        }

        return tallies;
    }

    /// <summary>
    /// Counts for cells that may be merged: a sum over any cells and sites reaches the minimum only if as many persons do. A cell that
    /// reaches it here counts all its persons. Among the other cells a person counts once, in the emptiest, so such a count can be 0.
    /// </summary>
    public CellTally[] Mergeable(int cells, Func<int, int> cellOf, int minimum)
    {
        var distinct = Distinct(cells, cellOf);
        if (!Array.Exists(distinct, tally => tally.Count > 0 && tally.Count < minimum))
        {
            return distinct;
        }

        var tallies = Array.ConvertAll(distinct, tally => tally.Count < minimum ? default : tally);
        var inSmallCells = FirstInCells(cells, cellOf).Where(first => distinct[first.Cell].Count < minimum);
        foreach (var ofPerson in inSmallCells.GroupBy(first => PersonOf[first.Index]))
        {
            var emptiestFirst = ofPerson.OrderBy(first => tallies[first.Cell].Count);
            var (index, cell) = emptiestFirst.ThenBy(first => HashOf(first.Index)).First();
            tallies[cell].Add(HashOf(index));
        }

        return tallies;
    }

    /// <summary>Counts one random row of each person, among those in a cell. The counts add up, and keep a distribution's shape.</summary>
    public CellTally[] Sampled(int cells, Func<int, int> cellOf)
    {
        var tallies = new CellTally[cells];
        foreach (var group in Groups)
        {
            ulong lowest = ulong.MaxValue;
            int drawn = -1;
            foreach (int index in group)
            {
                if (HashOf(index) <= lowest && cellOf(index) is >= 0 and int cell)
                {
                    lowest = HashOf(index);
                    drawn = cell;
                }
            }

            if (drawn >= 0)
            {
                tallies[drawn].Add(lowest);
            }
        }

        return tallies;
    }

    /// <summary>The persons with another value than the one that most persons begin with. NaN is no value.</summary>
    public CellTally Varying(double[] values)
    {
        var firsts = FirstInCells(1, index => double.IsNaN(values[index]) ? -1 : 0);
        double mode = firsts.CountBy(first => values[first.Index]).DefaultIfEmpty().MaxBy(value => value.Value).Key;
        return Having(index => !double.IsNaN(values[index]) && values[index] != mode);
    }

    private ulong HashOf(int index) => _rowHashes[_rows[index]];
}
