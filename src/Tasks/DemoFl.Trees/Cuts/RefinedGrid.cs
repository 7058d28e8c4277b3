namespace DemoFl.Trees;

/// <summary>A feature's grid in a refinement round: its provisional bins, and equal subdivisions of its crowded cells. Immutable.</summary>
internal sealed class RefinedGrid : ICellGrid
{
    private readonly ulong[] _starts;

    /// <summary>The first cell of each segment, then the number of cells.</summary>
    private readonly int[] _first;

    /// <exception cref="ArgumentException">The segments do not ascend, or have too many cells.</exception>
    public RefinedGrid(GridSegment[] segments)
    {
        Segments = segments;
        _starts = Array.ConvertAll(segments, s => s.Start);
        _first = new int[segments.Length + 1];
        bool isValid = segments.Length > 0;
        foreach (var (i, segment) in segments.Index())
        {
            isValid &= segment.Bits <= QuantileGrid.MostBits && segment.Shift < 64 && (i == 0 || _starts[i - 1] < segment.Start);
            _first[i + 1] = _first[i] + (1 << segment.Bits);
        }

        if (!isValid || Length > QuantileGrid.Most)
        {
            throw new ArgumentException("The refined histogram grid is invalid.");
        }
    }

    /// <summary>Ascending. Each ends where the next one starts, and the first and last are open-ended.</summary>
    public GridSegment[] Segments { get; }

    public int Length => _first[^1];

    public int CellOf(float value, float residual)
    {
        ulong key = Math.Max(_starts[0], FineOrder.KeyOf(value, residual));
        int at = 0;
        for (int candidates = _starts.Length; candidates > 1; candidates -= candidates >> 1)
        {
            at += (candidates >> 1) & -(_starts[at + (candidates >> 1)] <= key ? 1 : 0);
        }

        var (start, shift, bits) = Segments[at];
        return _first[at] + (int)Math.Min((key - start) >> shift, (1UL << bits) - 1);
    }

    public List<CountedCell> Occupied(ReadOnlySpan<long> counts)
    {
        List<CountedCell> cells = [];
        foreach (var (at, (start, shift, bits)) in Segments.Index())
        {
            var own = counts[_first[at].._first[at + 1]];
            bool isUndivided = own.Length - own.Count(0L) == 1;
            for (int cell = 0; cell < own.Length; cell++)
            {
                if (own[cell] > 0)
                {
                    cells.Add(new(start + ((ulong)cell << shift), bits > 0 ? shift : 0, own[cell]) { IsUndivided = isUndivided });
                }
            }
        }

        return cells;
    }
}

/// <summary>A range of keys in 2^Bits cells of 2^Shift keys. With no bits it is one cell of any width.</summary>
internal readonly record struct GridSegment(ulong Start, byte Shift, byte Bits);
