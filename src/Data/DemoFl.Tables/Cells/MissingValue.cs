using System.Buffers;
using System.Text;

namespace DemoFl.Tables;

/// <summary>Common missing-value markers. No number is one by default: -9 may be a temperature.</summary>
internal static class MissingValue
{
    private static readonly string[] Spellings = ["?", "-", ".", "NA", "N/A", "#N/A", "<NA>", "NaN", "null", "none"];

    private static readonly int Longest = Spellings.Max(s => s.Length);

    /// <summary>First bytes of the markers, to rule out most cells quickly.</summary>
    private static readonly SearchValues<byte> Starts = SearchValues.Create([
        .. Spellings.Select(spelling => (byte)char.ToUpperInvariant(spelling[0])),
        .. Spellings.Select(spelling => (byte)char.ToLowerInvariant(spelling[0])),
    ]);

    public static bool Is(string cell) => Is(Encoding.UTF8.GetBytes(cell));

    public static bool Is(ReadOnlySpan<byte> cell)
    {
        if (cell.IsEmpty)
        {
            return true;
        }

        if (cell.Length > Longest || !Starts.Contains(cell[0]))
        {
            return false;
        }

        foreach (string spelling in Spellings)
        {
            if (Ascii.EqualsIgnoreCase(cell, spelling))
            {
                return true;
            }
        }

        return false;
    }
}
