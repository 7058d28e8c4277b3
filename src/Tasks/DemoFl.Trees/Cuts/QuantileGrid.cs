using System.Numerics;

namespace DemoFl.Trees;

/// <summary>
/// Fine histogram grid from which a feature's bin edges are chosen. Each binade (sign and exponent) gets cells in proportion to its count.
/// </summary>
internal sealed class QuantileGrid : ICellGrid
{
    /// <summary>Target number of cells.</summary>
    private const int Cells = 4_096;

    /// <summary>A non-empty binade has at least 2^FewestBits cells.</summary>
    private const int FewestBits = 4;

    /// <summary>A binade has at most 2^MostBits cells.</summary>
    public const int MostBits = 13;

    /// <summary>Upper bound on the cell count: each binade has at most twice its proportional share, or the minimum.</summary>
    public const int Most = (2 * Cells) + (FloatOrder.Powers << FewestBits);

    private readonly (int First, int Shift)[] _powers = new (int, int)[FloatOrder.Powers];
    private readonly List<uint> _cellKeys = [];

    /// <param name="bits">Log2 of each binade's cell count; 0 for an empty binade.</param>
    public QuantileGrid(ReadOnlySpan<byte> bits)
    {
        for (int power = 0; power < bits.Length; power++)
        {
            int shift = FloatOrder.FractionBits - bits[power];
            _powers[power] = (_cellKeys.Count, shift);
            for (uint cell = 0; bits[power] > 0 && cell < 1u << bits[power]; cell++)
            {
                _cellKeys.Add(((uint)power << FloatOrder.FractionBits) + (cell << shift));
            }
        }
    }

    /// <summary>Number of cells.</summary>
    public int Length => _cellKeys.Count;

    /// <summary>Chooses log2 of each binade's cell count.</summary>
    /// <param name="powers">Value counts per binade, over all parties.</param>
    public static byte[] BitsOf(ReadOnlySpan<long> powers)
    {
        long all = 0;
        foreach (long count in powers)
        {
            all += count;
        }

        byte[] bits = new byte[powers.Length];
        for (int power = 0; power < powers.Length; power++)
        {
            if (powers[power] == 0)
            {
                continue;
            }

            ulong fairCells = (ulong)((Int128)powers[power] * Cells / all);
            int bitLength = BitOperations.Log2(fairCells | 1) + 1;
            bits[power] = (byte)Math.Clamp(bitLength, FewestBits, MostBits);
        }

        return bits;
    }

    /// <summary>Cell index of a value. Its binade must be non-empty.</summary>
    public int CellOf(float value, float residual)
    {
        uint key = FloatOrder.PlaceOf(value);
        var (first, shift) = _powers[key >> FloatOrder.FractionBits];
        return first + (int)((key & ((1u << FloatOrder.FractionBits) - 1)) >> shift);
    }

    public List<CountedCell> Occupied(ReadOnlySpan<long> counts)
    {
        List<CountedCell> cells = [];
        for (int cell = 0; cell < counts.Length; cell++)
        {
            if (counts[cell] > 0)
            {
                int shift = _powers[_cellKeys[cell] >> FloatOrder.FractionBits].Shift;
                cells.Add(new CountedCell((ulong)_cellKeys[cell] << FineOrder.ExtraBits, shift + FineOrder.ExtraBits, counts[cell]));
            }
        }

        return cells;
    }

    /// <summary>The first cell of each quantile bin but the first.</summary>
    /// <param name="counts">The counts of non-empty cells.</param>
    /// <param name="bins">Maximum number of bins.</param>
    public static List<int> BinStarts(long[] counts, int bins)
    {
        List<int> starts = [];
        long rest = counts.Sum();
        long inBin = 0;
        for (int cell = 0; cell < counts.Length; cell++)
        {
            // Spread the remaining values over the remaining bins, so that one heavy cell uses up only one bin.
            int left = bins - starts.Count;
            if (inBin > 0 && left > 1 && ((2 * inBin) + counts[cell]) * left > 2 * rest)
            {
                starts.Add(cell);
                rest -= inBin;
                inBin = 0;
            }

            inBin += counts[cell];
        }

        return starts;
    }
}
