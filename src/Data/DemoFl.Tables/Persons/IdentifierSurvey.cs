using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>
/// Looks for repeated identifiers in columns whose names do not suggest persons. Values cannot show what they identify, so the owner is
/// asked about such a column, and it counts until that is denied. Not thread-safe.
/// </summary>
internal sealed partial class IdentifierSurvey
{
    /// <summary>Fewer distinct values are categories.</summary>
    private const int MinValues = 30;

    /// <summary>Bounds the memory of a column. Only the rows of its first values are counted.</summary>
    private const int MaxValues = 2_000;

    /// <summary>With more rows for a value on average, values are groups.</summary>
    private const int MaxMeanRows = 50;

    /// <summary>The columns in which every cell so far could be an identifier.</summary>
    private readonly List<Column> _columns;

    public IdentifierSurvey(TableReader table, string[] denied)
    {
        var open = table.Columns.Index().Where(column => !PersonNames.IsOfThings(column.Item) && !denied.Contains(column.Item));
        bool namesPersons = table.Columns.Any(PersonNames.IsCertain);
        _columns = namesPersons ? [] : [.. open.Select(column => new Column(table, column.Index))];
    }

    /// <summary>Whether some column has not been ruled out.</summary>
    public bool IsOpen => _columns.Count > 0;

    /// <summary>Takes the table's current row.</summary>
    public void Add() => _columns.RemoveAll(column => !column.TryAdd());

    /// <summary>The persons by the first column whose identifiers repeat; null if there is none.</summary>
    public Persons? Find() => _columns.Find(column => column.Repeats)?.Cells.ToPersons();

    /// <summary>A serial number with a prefix, such as AB-0042.</summary>
    [GeneratedRegex("^[A-Za-z][A-Za-z0-9_-]*[0-9]{3}$")]
    private static partial Regex SerialNumber();

    /// <summary>A hash or UUID. A time in nanoseconds has 19 digits.</summary>
    [GeneratedRegex("^[0-9A-Fa-f-]{20,}$")]
    private static partial Regex Hash();

    private sealed class Column(TableReader table, int index)
    {
        private readonly bool _isNamed = PersonNames.EndsLikeIdentifier(table.Columns[index]);
        private readonly HashSet<string> _values = [];
        private long _rows;

        /// <summary>The initial that all serial numbers share, unlike the codes of a classification.</summary>
        private char? _initial;

        public PersonColumn Cells { get; } = new(table, index);

        /// <summary>A few duplicates are no visits.</summary>
        public bool Repeats =>
            _values.Count >= MinValues && _rows >= _values.Count + FieldDraft.LeastRows && _rows <= MaxMeanRows * _values.Count;

        public bool TryAdd()
        {
            Cells.Add();
            if (table.ProblemOf(index) is not null || table.IsMissing(index) || table.TextOf(index) is not { Length: > 0 } cell)
            {
                return true;
            }

            if (_values.Count < MaxValues && _values.Add(cell) && !_isNamed && !IsCode(cell))
            {
                return false;
            }

            _rows += _values.Contains(cell) ? 1 : 0;
            return true;
        }

        private bool IsCode(string cell)
        {
            if (Hash().IsMatch(cell))
            {
                return true;
            }

            _initial ??= cell[0];
            return cell[0] == _initial && SerialNumber().IsMatch(cell);
        }
    }
}
