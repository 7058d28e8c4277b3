namespace DemoFl.Learning.Tests.Kernels;

public sealed unsafe class SparseRowTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void AddProduct_RowWithZeros_AddsTheOthersRowsAndNothingBeyond(int passes, bool isWide)
    {
        var columns = passes * SparseRow.Columns;
        var dense = new AlignedBuffer(5 * columns);
        var target = new AlignedBuffer(columns + 1);
        for (var i = 0; i < dense.Length; i++)
            dense.Span[i] = i / columns is 1 or 3 ? float.NaN : i;
        target.Span.Fill(7);
        var values = stackalloc float[] { 2, 9, 0, 9, -3, 9, -0f, 9, 1 };
        var room = stackalloc SparseRow.Entry[5];

        var row = SparseRow.Of(values, step: 2, [0, columns, 2 * columns, 3 * columns, 4 * columns], room);
        row.AddProduct(dense.Pointer, target.Pointer, columns, isWide ? SimdWidth.Bits512 : SimdWidth.Bits256);
        GC.KeepAlive(dense);

        Assert.Equal(3, row.End - room);
        Assert.Equal(
            [.. Enumerable.Range(0, columns).Select(j => 7f + (2 * j) - (3 * ((2 * columns) + j)) + (4 * columns) + j), 7],
            target.Span.ToArray()
        );
    }

    [Fact]
    public void Of_NoNumber_IsKeptSoThatDivergenceShows()
    {
        var value = float.NaN;
        var room = stackalloc SparseRow.Entry[1];

        Assert.Equal(1, SparseRow.Of(&value, step: 1, [0], room).End - room);
    }
}
