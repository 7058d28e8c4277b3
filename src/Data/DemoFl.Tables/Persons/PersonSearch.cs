namespace DemoFl.Tables;

/// <summary>Searches a table's columns for the structure of <see cref="ColumnGroups"/> while it is read. Not thread-safe.</summary>
internal sealed class PersonSearch
{
    /// <summary>Only the first columns are compared, since the work grows with the square of their number.</summary>
    private const int MaxColumns = 64;

    /// <summary>From this row on, columns are ruled out whenever the rows have doubled. That frees their memory.</summary>
    private const int FirstReview = 4_096;

    /// <summary>Of two columns whose numbers of groups are within this ratio, one is an attribute that few persons share.</summary>
    private const double SameGroups = 1.25;

    private readonly TableReader _table;
    private readonly int[] _columns;
    private readonly List<(PersonColumn Column, ColumnGroups Groups)> _open;
    private readonly Func<SampledCell[]> _readCells;
    private SampledCell[]? _cells;
    private int _rows;

    public PersonSearch(TableReader table, string[] denied)
    {
        _table = table;
        _columns = [.. Enumerable.Range(0, Math.Min(table.Columns.Count, MaxColumns))];
        var allowed = _columns.Where(column => !denied.Contains(table.Columns[column]));
        _open = [.. allowed.Select(column => (new PersonColumn(table, column), new ColumnGroups(table, column)))];
        _readCells = ReadCells;
    }

    /// <summary>Whether some column has not been ruled out.</summary>
    public bool IsOpen => _open.Count > 0;

    /// <summary>Takes the table's current row.</summary>
    public void Add()
    {
        _cells = null;
        _rows++;
        foreach (var (column, groups) in _open)
        {
            if (!column.HasFractions && column.Add() is { } key)
            {
                groups.Add(key, _readCells);
            }
        }

        if (_rows >= FirstReview && int.IsPow2(_rows))
        {
            _open.RemoveAll(open => open.Column.HasFractions || open.Groups.IsRuledOut);
        }
    }

    /// <summary>The persons by the coarsest such column, which is the patient's and not the admission's; null if there is none.</summary>
    public Persons? Find()
    {
        var ofPersons = _open.Where(open => !open.Column.HasFractions && open.Groups.Judge() == PersonEvidence.Shown);
        Persons[] found = [.. ofPersons.Select(open => open.Column.ToPersons())];
        return Array.Find(found, persons => persons.Count <= SameGroups * found.Min(other => other.Count));
    }

    /// <summary>The first column of repeated identifiers that other columns do not contradict; null if there is none.</summary>
    public string? FindSuspect()
    {
        var columns = _open.Where(open => !open.Column.HasFractions).Select(open => open.Groups);
        return columns.FirstOrDefault(groups => groups.LookLikeIdentifiers && groups.Judge() != PersonEvidence.None)?.Name;
    }

    private SampledCell[] ReadCells()
    {
        _cells ??= Array.ConvertAll(_columns, column => SampledCell.Of(_table, column));
        return _cells;
    }
}
