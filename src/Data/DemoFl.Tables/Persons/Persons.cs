using System.Runtime.InteropServices;

namespace DemoFl.Tables;

/// <summary>The person of each row of a table. Identifiers are kept only as hashes, and never leave the site. Immutable.</summary>
internal sealed class Persons
{
    private readonly int[] _ofRow;
    private readonly List<ulong> _keys = [];

    /// <param name="column">The file's column of identifiers.</param>
    /// <param name="keys">A hash of each row's identifier.</param>
    public Persons(string column, ReadOnlySpan<ulong> keys)
    {
        Column = column;
        _ofRow = new int[keys.Length];
        var indices = new Dictionary<ulong, int>();
        for (int row = 0; row < keys.Length; row++)
        {
            ref int index = ref CollectionsMarshal.GetValueRefOrAddDefault(indices, keys[row], out bool isKnown);
            if (!isKnown)
            {
                index = _keys.Count;
                _keys.Add(keys[row]);
            }

            _ofRow[row] = index;
        }
    }

    /// <summary>The file's column of identifiers.</summary>
    public string Column { get; }

    public int Count => _keys.Count;

    public int Rows => _ofRow.Length;

    /// <summary>A row's person, from 0 to <see cref="Count"/> - 1 in the order of their first rows.</summary>
    public int this[int row] => _ofRow[row];

    /// <summary>An unsalted hash of a row's identifier, which does not depend on the order of the rows.</summary>
    public ulong KeyOf(int row) => _keys[_ofRow[row]];

    /// <summary>Whether a row has an identifier. The key of any other is its position in the file.</summary>
    public bool HasIdentifier(int row) => KeyOf(row) > int.MaxValue;

    /// <summary>The persons of a table that has only these rows, in this order.</summary>
    public Persons Among(IEnumerable<int> rows) => new(Column, rows.Select(KeyOf).ToArray());

    /// <summary>The number of persons with one of these rows. Counting stops at a limit.</summary>
    public int CountIn(IEnumerable<int> rows, int limit = int.MaxValue)
    {
        bool[] isCounted = new bool[Count];
        int count = 0;
        foreach (int row in rows)
        {
            if (count == limit)
            {
                break;
            }

            count += isCounted[_ofRow[row]] ? 0 : 1;
            isCounted[_ofRow[row]] = true;
        }

        return count;
    }
}
