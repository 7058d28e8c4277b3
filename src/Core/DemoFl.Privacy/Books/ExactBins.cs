namespace DemoFl.Privacy;

/// <summary>A disclosure-log entry for an exact histogram. A second one with other edges would reveal the counts between edges.</summary>
/// <param name="Column">A digest of the column's name and values.</param>
/// <param name="Edges">A digest of the bin edges; 0 if they are unknown.</param>
internal readonly record struct ExactBins(ulong Column, ulong Edges)
{
    public static ExactBins Of(string name, ColumnVersion values, IEnumerable<double> edges)
    {
        ulong columnDigest = name.Aggregate(values.ValueDigest, (digest, letter) => Mixing.Of(digest ^ letter));
        ulong edgeDigest = 1;
        foreach (double edge in edges)
        {
            edgeDigest = Mixing.Of(edgeDigest ^ BitConverter.DoubleToUInt64Bits(edge));
        }

        return new ExactBins(columnDigest, edgeDigest);
    }

    /// <summary>
    /// An entry that conflicts with every other histogram of the column, also once its values have changed. The difference of two
    /// versions would count the few new or corrected rows in each bin.
    /// </summary>
    public ExactBins InAnyVersionOf(string name) =>
        new(name.Aggregate(1UL, (digest, letter) => Mixing.Of(digest ^ letter)), Mixing.Of(Column ^ Edges));
}
