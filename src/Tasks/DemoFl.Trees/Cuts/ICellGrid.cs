namespace DemoFl.Trees;

/// <summary>The cells in which parties count the values of one numeric feature.</summary>
internal interface ICellGrid
{
    /// <summary>Number of cells.</summary>
    int Length { get; }

    /// <summary>Cell index of a value, given as its nearest float and <see cref="FineOrder.ResidualOf"/>.</summary>
    int CellOf(float value, float residual);

    /// <summary>The non-empty cells, ascending.</summary>
    /// <param name="counts">Value counts per cell, over all parties.</param>
    List<CountedCell> Occupied(ReadOnlySpan<long> counts);
}

/// <summary>A cell with its count over all parties.</summary>
/// <param name="Start">Its lowest <see cref="FineOrder"/> key.</param>
/// <param name="WidthBits">Log2 of its number of keys; 0 for a cell that is not divided further.</param>
/// <param name="Count">Its number of values.</param>
internal readonly record struct CountedCell(ulong Start, int WidthBits, long Count)
{
    /// <summary>Whether the last refinement left all values of a crowded cell in this one. They are then probably equal.</summary>
    public bool IsUndivided { get; init; }
}
