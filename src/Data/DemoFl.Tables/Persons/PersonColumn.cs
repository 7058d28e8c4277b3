namespace DemoFl.Tables;

/// <summary>A column that may identify persons, with a hash of each row's cell. Not thread-safe.</summary>
internal sealed class PersonColumn(TableReader table, int column)
{
    /// <summary>A column with no more distinct values than this holds categories, unless its name leaves no doubt.</summary>
    private const int FewValues = 10;
    private const ulong FnvOffset = 0xCBF29CE484222325;
    private const ulong FnvPrime = 0x100000001B3;

    /// <summary>The search keeps many columns. Unlike a list that doubles, blocks of hashes leave no outgrown copies behind.</summary>
    private const int BlockRows = 1_024;

    private readonly List<ulong[]> _blocks = [];
    private int _rows;
    private int _missing;
    private bool _hasDigits;

    /// <summary>Whether every value ends in three digits, as P0042 does. The decimals of 1.000 do not count.</summary>
    private bool _areSerials = true;

    public bool HasFractions { get; private set; }

    public static ulong HashOf(ReadOnlySpan<byte> cell)
    {
        ulong result = FnvOffset;
        foreach (byte letter in cell)
        {
            result = (result ^ letter) * FnvPrime;
        }

        return result;
    }

    public Persons ToPersons()
    {
        ulong[] keys = [.. _blocks.SelectMany(block => block)];
        return new Persons(table.Columns[column], keys.AsSpan(0, _rows));
    }

    /// <summary>Takes the table's current row, and returns its cell's hash; null if that is missing.</summary>
    public ulong? Add()
    {
        var cell = table.ProblemOf(column) is null ? table.CellOf(column) : [];
        if (MissingValue.Is(cell))
        {
            _missing++;
            Store((ulong)_rows);
            return null;
        }

        ulong key = HashOf(cell);
        Store(key);
        _areSerials = _areSerials && cell.Length >= 3 && !cell[^3..].ContainsAnyExceptInRange((byte)'0', (byte)'9');
        _areSerials = _areSerials && !cell.ContainsAny((byte)'.', (byte)',');
        _hasDigits = _hasDigits || cell.ContainsAnyInRange((byte)'1', (byte)'9');
        if (!HasFractions && cell.ContainsAny((byte)'.', (byte)','))
        {
            double number = SampledCell.Of(table, column).Number;
            HasFractions = Math.Abs(number % 1) > 0;
        }

        return key;
    }

    /// <summary>Whether the values look like identifiers. One value without a digit, such as "redacted", does not.</summary>
    public bool Identifies(Persons persons)
    {
        int values = persons.Count - _missing;
        if (PersonNames.IsCertain(persons.Column))
        {
            return values > 1 || _hasDigits;
        }

        if (_areSerials && !HasFractions && PersonNames.IsCertainForSerials(persons.Column))
        {
            // A constant pid or customer is more likely the project or firm of the whole table.
            return values > 1 || (_hasDigits && PersonNames.MayHoldNames(persons.Column));
        }

        // A few namesakes do not make a table of visits.
        bool areRepeatedNames = PersonNames.MayHoldNames(persons.Column) && persons.Rows - _missing >= 2 * values;
        return values > FewValues && (_hasDigits || areRepeatedNames) && !HasFractions;
    }

    private void Store(ulong key)
    {
        if (_rows % BlockRows == 0)
        {
            _blocks.Add(new ulong[BlockRows]);
        }

        _blocks[^1][_rows % BlockRows] = key;
        _rows++;
    }
}
