using System.Numerics;

namespace DemoFl.Trees;

/// <summary>
/// The public grid of one numeric feature in a binning round: <see cref="Cells"/> cells by the top 16 bits of the
/// <see cref="FloatOrder"/> key. In the refinement round as many more follow, which the crowded cells share equally. Immutable.
/// </summary>
/// <param name="Feature">Feature index.</param>
/// <param name="IsInteger">Whether the feature has only integer values.</param>
/// <param name="Crowded">The cells that are subdivided, ascending; empty in the first round.</param>
internal sealed record JointGrid(int Feature, bool IsInteger, int[] Crowded)
{
    /// <summary>Keys per cell of the first round.</summary>
    public const long CellWidth = 1L << CellShift;

    public const int Cells = 1 << (32 - CellShift);
    private const int CellShift = 16;

    public int Length => Crowded.Length == 0 ? Cells : 2 * Cells;

    /// <summary>Log2 of the keys per subdivision.</summary>
    private int FineShift => BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)Crowded.Length));

    /// <summary>Adds a value to its cell and, if that is crowded, to its subdivision.</summary>
    public void Count(float value, Span<long> counts)
    {
        uint key = FloatOrder.PlaceOf(value);
        counts[(int)(key >> CellShift)]++;
        if (IsCrowded(key))
        {
            counts[FineCellOf(key)]++;
        }
    }

    /// <summary>The cells of an aligned range of keys that the grid resolves.</summary>
    public (int From, int To) CellsOf(long key, long width)
    {
        if (width >= CellWidth)
        {
            return (CellOf(key), CellOf(key + width));
        }

        int first = FineCellOf(key);
        return (first, first + (int)(width >> FineShift));
    }

    /// <summary>Whether the grid resolves the halves of an aligned range of keys.</summary>
    public bool Halves(long key, long width) => width > CellWidth || (IsCrowded(key) && width > 1L << FineShift);

    /// <summary>Whether a range of keys can hold different values of the feature.</summary>
    public bool IsDivisible(long key, long width) =>
        BitOperations.Log2((ulong)width) + FineOrder.ExtraBits > FineOrder.FinestBits((ulong)key << FineOrder.ExtraBits, IsInteger);

    private static int CellOf(long key) => (int)(key >> CellShift);

    private bool IsCrowded(long key) => Array.BinarySearch(Crowded, CellOf(key)) >= 0;

    private int FineCellOf(long key)
    {
        // The key's position if the crowded cells lay side by side.
        long crowdedBefore = Array.BinarySearch(Crowded, CellOf(key));
        long position = (crowdedBefore << CellShift) + (key % CellWidth);
        return Cells + (int)(position >> FineShift);
    }
}
