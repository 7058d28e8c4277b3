using System.Collections.Immutable;
using System.Numerics;

namespace DemoFl.Trees;

/// <summary>
/// A partition of the probabilities by their float32 bits, which ascend with them and stay below 2^30. Refining splits a crowded cell
/// into 64, so that five levels reach single values. Only the crowded cells are stored, and they have more than min-rows rows. Immutable.
/// </summary>
internal sealed class ScoreCells
{
    public const int Levels = 5;

    /// <summary>The most cells: the first two levels can be split completely, and the others in <see cref="Shares"/> places.</summary>
    public const int Most = MostSplits * Parts;

    /// <summary>A cell is crowded if it has more than one in this many rows.</summary>
    private const int Shares = 256;

    private const int PartBits = 6,
        Parts = 1 << PartBits,
        End = 1 << (Levels * PartBits),
        MostSplits = 1 + Parts + ((Levels - 2) * Shares);

    /// <summary>The midpoint of each split cell. Its lowest set bit is half the cell's width.</summary>
    private readonly ImmutableArray<int> _split;

    private ScoreCells(ImmutableArray<int> split)
    {
        _split = split;
        Starts = [.. split.SelectMany(PartsOf).Append(0).Distinct().Order()];

        static IEnumerable<int> PartsOf(int middle)
        {
            int half = 1 << BitOperations.TrailingZeroCount(middle);
            return Enumerable.Range(0, Parts).Select(part => middle - half + (part * (half / (Parts / 2))));
        }
    }

    public static ScoreCells Coarsest { get; } = new([End / 2]);

    /// <summary>The first value of each cell, ascending.</summary>
    public ImmutableArray<int> Starts { get; }

    /// <summary>The index of the last start that is not above a probability.</summary>
    public static int IndexOf(ImmutableArray<int> starts, float probability) =>
        starts.BinarySearch(probability > 0 ? BitConverter.SingleToInt32Bits(probability) : 0) is var found && found >= 0
            ? found
            : ~found - 1;

    public static ScoreCells Read(BinaryReader log) => new(ScoreRanking.ReadList(log, MostSplits, _ => log.ReadInt32() & (End - 1)));

    public void Write(BinaryWriter log) => ScoreRanking.WriteList(log, _split, log.Write);

    /// <summary>The number of float32 values in a cell.</summary>
    public int WidthOf(int cell) => (cell + 1 < Starts.Length ? Starts[cell + 1] : End) - Starts[cell];

    /// <summary>Splits the crowded cells; the same instance if there are none.</summary>
    public ScoreCells Refined(long[] counts, int minRows)
    {
        long most = Math.Max(minRows, counts.Sum() / Shares);
        var crowded = Enumerable.Range(0, counts.Length).Where(cell => counts[cell] > most && WidthOf(cell) > 1);
        int[] midpoints = [.. crowded.Select(cell => Starts[cell] + (WidthOf(cell) / 2))];
        return midpoints.Length == 0 ? this : new ScoreCells([.. _split, .. midpoints]);
    }
}
