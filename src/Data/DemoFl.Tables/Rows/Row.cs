using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace DemoFl.Tables;

/// <summary>
/// A reusable row buffer. A cell is trimmed UTF-8 (or bytes of an undetected code page), or a number from a typed format, which is
/// formatted on demand.
/// </summary>
internal sealed class Row
{
    /// <summary>Maximum length of a formatted number.</summary>
    private const int MaxChars = 32;

    private byte[] _bytes = new byte[256];
    private int[] _ends = new int[16];
    private double[]? _numbers;
    private byte[]? _formatted;
    private Dictionary<int, string>? _problems;
    private HashSet<int>? _decimals;
    private HashSet<int>? _durations;
    private int _lastNumber = -1;

    /// <summary>The 1-based line or sheet row.</summary>
    public int Line { get; private set; }

    public int Count { get; private set; }

    private int Length => Count == 0 ? 0 : _ends[Count - 1];

    public ReadOnlySpan<byte> this[int cell] => TryGetNumber(cell, out double number) ? Format(cell, number) : BytesOf(cell);

    /// <summary>Whether this buffer has only ever held readable text, as that of a delimited file does.</summary>
    public bool IsAllText => _numbers is null && _problems is null && _decimals is null;

    /// <summary>A cell's text; empty if it is stored as a number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> BytesOf(int cell)
    {
        int start = cell == 0 ? 0 : _ends[cell - 1];
        return new ReadOnlySpan<byte>(_bytes, start, _ends[cell] - start);
    }

    /// <summary>Whether all cells from this index on are empty.</summary>
    public bool IsBlankFrom(int cell)
    {
        if (cell >= Count)
        {
            return true;
        }

        int start = cell == 0 ? 0 : _ends[cell - 1];
        return _lastNumber < cell && Length == start;
    }

    /// <summary>Gets a cell that is stored as a number; text is not parsed.</summary>
    public bool TryGetNumber(int cell, out double number)
    {
        number = _numbers is null ? double.NaN : _numbers[cell];
        return !double.IsNaN(number);
    }

    /// <summary>Why a cell is unreadable; null if it is readable.</summary>
    public string? ProblemOf(int cell) => _problems?.GetValueOrDefault(cell);

    public void Begin(int line)
    {
        Line = line;
        Count = 0;
        _lastNumber = -1;
        _problems?.Clear();
        _decimals?.Clear();
        _durations?.Clear();
    }

    /// <summary>Whether a cell holds the digits of a typed number, to which no decimal mark setting applies.</summary>
    public bool IsDecimal(int cell) => _decimals?.Contains(cell) == true;

    /// <summary>Adds a typed number as its digits, in invariant format.</summary>
    public void AddDecimal(string digits)
    {
        (_decimals ??= []).Add(Count);
        Add(digits);
    }

    /// <summary>Whether a cell's number is the seconds of a typed duration or time of day.</summary>
    public bool IsDuration(int cell) => _durations?.Contains(cell) == true;

    /// <param name="seconds">Finite.</param>
    public void AddDuration(double seconds)
    {
        (_durations ??= []).Add(Count);
        Add(seconds);
    }

    /// <summary>Adds a cell that is an error only if its column is used.</summary>
    /// <param name="problem">The cause and the fix, continuing "column 'dose' ...".</param>
    public void AddUnreadable(string problem)
    {
        (_problems ??= [])[Count] = problem;
        Add("#UNREADABLE"u8);
    }

    public void Add(ReadOnlySpan<byte> cell)
    {
        if (!cell.IsEmpty && (IsBlank(cell[0]) || IsBlank(cell[^1])))
        {
            cell = cell.Trim(" \t"u8);
        }

        int start = Length;
        Reserve(cell.Length);
        cell.CopyTo(_bytes.AsSpan(start));
        End(start + cell.Length);
    }

    /// <summary>Adds all cells of a line without quotes or blanks, in a buffer that <see cref="IsAllText"/>.</summary>
    public void AddLine(ReadOnlySpan<byte> line, byte separator)
    {
        int cells = Count + line.Count(separator) + 1;
        if (cells > _ends.Length)
        {
            Array.Resize(ref _ends, Math.Max(cells, 2 * _ends.Length));
        }

        Reserve(line.Length);
        byte[] bytes = _bytes;
        int[] ends = _ends;
        int end = Length;
        int cell = Count;

        // The lengths of cells cannot be predicted, so the loop has no branch. The next byte overwrites a separator.
        foreach (byte letter in line)
        {
            int isSeparator = letter == separator ? 1 : 0;
            bytes[end] = letter;
            ends[cell] = end;
            cell += isSeparator;
            end += 1 - isSeparator;
        }

        ends[cell] = end;
        Count = cells;
    }

    public void Add(ReadOnlySpan<char> cell)
    {
        cell = cell.Trim(" \t");
        int start = Length;
        Reserve(Encoding.UTF8.GetMaxByteCount(cell.Length));
        End(start + Encoding.UTF8.GetBytes(cell, _bytes.AsSpan(start)));
    }

    /// <param name="number">Finite.</param>
    public void Add(double number)
    {
        if (_numbers is null)
        {
            _numbers = new double[_ends.Length];
            Array.Fill(_numbers, double.NaN);
        }

        _lastNumber = Count;
        End(Length);
        _numbers[_lastNumber] = number;
    }

    private static bool IsBlank(byte letter) => letter is (byte)' ' or (byte)'\t';

    private void Reserve(int bytes)
    {
        if (Length + bytes > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(Length + bytes, 2 * _bytes.Length));
        }
    }

    private void End(int end)
    {
        if (Count == _ends.Length)
        {
            Array.Resize(ref _ends, 2 * Count);
            if (_numbers is not null)
            {
                Array.Resize(ref _numbers, 2 * Count);
            }
        }

        if (_numbers is not null)
        {
            _numbers[Count] = double.NaN;
        }

        _ends[Count++] = end;
    }

    /// <summary>Formats a number into the cell's own buffer slice, so that two cells can be compared.</summary>
    private ReadOnlySpan<byte> Format(int cell, double number)
    {
        if (_formatted is null || _formatted.Length < Count * MaxChars)
        {
            _formatted = new byte[Count * MaxChars];
        }

        var slice = _formatted.AsSpan(cell * MaxChars, MaxChars);
        number.TryFormat(slice, out int length, "R", CultureInfo.InvariantCulture);
        return slice[..length];
    }
}
