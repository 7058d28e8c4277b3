using System.Numerics;
using System.Runtime.CompilerServices;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Studies;

/// <summary>Finds the most frequent value in each cell of a table.</summary>
internal static class CellModes
{
    /// <summary>The earliest of each cell's most frequent values; NaN for an empty cell.</summary>
    /// <param name="values">The values. Those in a cell are not NaN.</param>
    /// <param name="cellOf">Each value's cell, or -1 for none.</param>
    /// <param name="cells">The number of cells.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double[] Of(double[] values, int[] cellOf, int cells)
    {
        // Open addressing. A slot names its value by position, because a dictionary would take several times the memory.
        var slots = new Occurrences[BitOperations.RoundUpToPowerOf2((uint)(values.Length + (values.Length / 4) + 1))];
        var best = new Occurrences[cells];
        int mask = slots.Length - 1;
        for (int position = 0; position < values.Length; position++)
        {
            int cell = cellOf[position];
            if (cell < 0)
            {
                continue;
            }

            // Adding 0 gives both zeros the same bits.
            double value = values[position] + 0.0;
            int at = (int)Mixing.Of(BitConverter.DoubleToUInt64Bits(value) + (ulong)cell) & mask;
            while (slots[at].Count > 0 && (values[slots[at].First] != value || cellOf[slots[at].First] != cell))
            {
                at = (at + 1) & mask;
            }

            var found = new Occurrences(slots[at].Count > 0 ? slots[at].First : position, slots[at].Count + 1);
            slots[at] = found;
            if (found.Count > best[cell].Count || (found.Count == best[cell].Count && found.First < best[cell].First))
            {
                best[cell] = found;
            }
        }

        return Array.ConvertAll(best, mode => mode.Count > 0 ? values[mode.First] : double.NaN);
    }

    private readonly record struct Occurrences(int First, int Count);
}
