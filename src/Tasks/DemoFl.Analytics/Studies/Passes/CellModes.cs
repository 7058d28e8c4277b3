using System.Numerics;
using System.Runtime.CompilerServices;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Finds the most frequent value in each cell of a table. It counts in a hash table with open addressing, whose slots name a value by its
/// position, because a dictionary would take several times the memory.
/// </summary>
internal static class CellModes
{
    /// <summary>Most columns have few distinct values, and their table then stays in the cache.</summary>
    private const int FirstSlots = 256;

    /// <summary>A table grows in large steps, so that a column of all different values moves few of them.</summary>
    private const int Growth = 16;

    /// <summary>The earliest of each cell's most frequent values; NaN for an empty cell.</summary>
    /// <param name="values">The values. Those in a cell are not NaN.</param>
    /// <param name="cellOf">Each value's cell, or -1 for none.</param>
    /// <param name="cells">The number of cells.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double[] Of(double[] values, int[] cellOf, int cells)
    {
        var slots = new Occurrences[FirstSlots];
        var best = new Occurrences[cells];
        int distinct = 0;
        for (int position = 0; position < values.Length; position++)
        {
            int cell = cellOf[position];
            if (cell < 0)
            {
                continue;
            }

            ref var slot = ref SlotOf(position, slots, values, cellOf);
            slot = new Occurrences(slot.Count > 0 ? slot.First : position, slot.Count + 1);
            if (slot.Outranks(best[cell]))
            {
                best[cell] = slot;
            }

            if (slot.Count == 1 && ++distinct > slots.Length / 4 * 3)
            {
                slots = Grown(slots, values, cellOf);
            }
        }

        return Array.ConvertAll(best, mode => mode.Count > 0 ? values[mode.First] : double.NaN);
    }

    /// <summary>The slot of the value at a position within its cell, or else the empty one that it gets.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ref Occurrences SlotOf(int position, Occurrences[] slots, double[] values, int[] cellOf)
    {
        // Adding 0 gives both zeros the same bits.
        double value = values[position] + 0.0;
        int cell = cellOf[position];
        int mask = slots.Length - 1;
        int at = (int)Mixing.Of(BitConverter.DoubleToUInt64Bits(value) + (ulong)cell) & mask;
        while (slots[at].Count > 0)
        {
            int first = slots[at].First;
            if (values[first] == value && cellOf[first] == cell)
            {
                break;
            }

            at = (at + 1) & mask;
        }

        return ref slots[at];
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static Occurrences[] Grown(Occurrences[] slots, double[] values, int[] cellOf)
    {
        long enoughForAll = BitOperations.RoundUpToPowerOf2((uint)(values.Length + (values.Length / 3) + 1));
        var larger = new Occurrences[Math.Min((long)Growth * slots.Length, enoughForAll)];
        foreach (var slot in slots)
        {
            if (slot.Count > 0)
            {
                SlotOf(slot.First, larger, values, cellOf) = slot;
            }
        }

        return larger;
    }

    private readonly record struct Occurrences(int First, int Count)
    {
        /// <summary>Whether this value is more frequent than another, or as frequent and earlier.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public bool Outranks(Occurrences other) => Count > other.Count || (Count == other.Count && First < other.First);
    }
}
