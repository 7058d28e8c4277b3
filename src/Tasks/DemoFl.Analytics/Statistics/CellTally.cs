namespace DemoFl.Analytics;

/// <summary>A cell's row count and a digest of its row set.</summary>
internal struct CellTally
{
    public long Count;

    public ulong Rows;

    public void Add(ulong row)
    {
        Count++;
        Rows += row;
    }
}
