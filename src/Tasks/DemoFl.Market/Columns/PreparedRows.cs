namespace DemoFl.Market;

/// <summary>An owner's standardised rows. They never leave the owner and are never printed.</summary>
/// <param name="Rows">Feature vectors, each with a leading 1 for the intercept.</param>
/// <param name="Labels">Standardised targets.</param>
/// <param name="LeftOut">Number of rows dropped for missing values.</param>
internal sealed record PreparedRows(IReadOnlyList<double[]> Rows, IReadOnlyList<double> Labels, int LeftOut)
{
    /// <summary>A random subsample, deterministic for a seed.</summary>
    public PreparedRows Sample(int count, int seed)
    {
        if (count >= Rows.Count)
        {
            return this;
        }

        int[] order = [.. Enumerable.Range(0, Rows.Count)];
        new Random(seed).Shuffle(order);
        var rows = order.Take(count).Select(i => Rows[i]);
        var labels = order.Take(count).Select(i => Labels[i]);
        return new PreparedRows([.. rows], [.. labels], LeftOut);
    }

    /// <summary>Shows only the row count.</summary>
    public override string ToString() => $"{Rows.Count} rows";
}
