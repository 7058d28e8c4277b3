using System.Runtime.CompilerServices;

namespace DemoFl.Learning;

/// <summary>A row of a sparse matrix: its non-zero values, each with the offset of the dense row that it multiplies.</summary>
internal readonly unsafe struct SparseRow(SparseRow.Entry* entries, int count)
{
    /// <summary>Dense columns per pass: ten registers of sixteen lanes, or twice ten of eight.</summary>
    public const int Columns = 160;

    /// <summary>The size of an entry in floats.</summary>
    public const int EntryLength = 2;

    /// <summary>The first entry after this row.</summary>
    public Entry* End => entries + count;

    /// <summary>Builds a sparse row from strided values.</summary>
    /// <param name="values">The first value.</param>
    /// <param name="step">The stride between values.</param>
    /// <param name="positions">The offset of each value's dense row.</param>
    /// <param name="room">Storage for one entry per value.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static SparseRow Of(float* values, nint step, ReadOnlySpan<int> positions, Entry* room)
    {
        nint count = 0;
        foreach (var offset in positions)
        {
            // Branchless, because the branch would be unpredictable. The shift drops the sign of a zero.
            room[count] = new Entry(*values, offset);
            count += *(uint*)values << 1 != 0 ? 1 : 0;
            values += step;
        }

        return new SparseRow(room, (int)count);
    }

    /// <summary>target += this row times the dense matrix.</summary>
    /// <param name="dense">The base address of the entries' offsets.</param>
    /// <param name="target">The accumulator; must not overlap the dense matrix.</param>
    /// <param name="columns">A multiple of <see cref="Columns"/>.</param>
    /// <param name="width">The SIMD width.</param>
    public void AddProduct(float* dense, float* target, int columns, SimdWidth width)
    {
        if (count == 0)
            return;
        if (width == SimdWidth.Bits512)
            AddProduct<Lanes512>(dense, target, columns);
        else
            AddProduct<Lanes256>(dense, target, columns);
    }

    /// <summary>Unrolled by hand, because the compiler keeps locals in registers, but not array elements.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddProduct<T>(float* dense, float* target, int columns)
        where T : unmanaged, ILanes<T>
    {
        const int registers = 10;
        var end = End;
        for (var sums = (T*)target; sums < target + columns; sums += registers, dense += registers * sizeof(T) / sizeof(float))
        {
            T a = sums[0],
                b = sums[1],
                c = sums[2],
                d = sums[3],
                e = sums[4],
                f = sums[5],
                g = sums[6],
                h = sums[7],
                i = sums[8],
                j = sums[9];
            for (var entry = entries; entry < end; entry++)
            {
                var factor = T.All(entry->Value);
                var row = (T*)(dense + entry->Place);
                a = T.MultiplyAdd(factor, row[0], a);
                b = T.MultiplyAdd(factor, row[1], b);
                c = T.MultiplyAdd(factor, row[2], c);
                d = T.MultiplyAdd(factor, row[3], d);
                e = T.MultiplyAdd(factor, row[4], e);
                f = T.MultiplyAdd(factor, row[5], f);
                g = T.MultiplyAdd(factor, row[6], g);
                h = T.MultiplyAdd(factor, row[7], h);
                i = T.MultiplyAdd(factor, row[8], i);
                j = T.MultiplyAdd(factor, row[9], j);
            }

            sums[0] = a;
            sums[1] = b;
            sums[2] = c;
            sums[3] = d;
            sums[4] = e;
            sums[5] = f;
            sums[6] = g;
            sums[7] = h;
            sums[8] = i;
            sums[9] = j;
        }
    }

    /// <summary>A value and the offset, in floats, of the dense row that it multiplies.</summary>
    internal readonly record struct Entry(float Value, int Place);
}
