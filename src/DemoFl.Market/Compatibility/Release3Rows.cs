namespace DemoFl.Market;

/// <summary>Release 3 rounded every feature to float32 before it standardised it, and its stored consents commit to those rows.</summary>
internal static class Release3Rows
{
    /// <summary>The rows to which a consent of this release or an earlier one committed; null if the dataset has changed.</summary>
    /// <param name="hash">The consent's <see cref="DataHash"/>.</param>
    /// <param name="salt">The dataset's salt.</param>
    /// <param name="columns">The sale's columns.</param>
    /// <param name="read">Reads the dataset.</param>
    public static PreparedRows? CommittedBy(
        ReadOnlyMemory<byte> hash,
        ReadOnlyMemory<byte> salt,
        ModelColumns columns,
        Func<ModelColumns, PreparedRows> read
    )
    {
        ModelColumns[] readers = [columns, new(columns.Schema, columns.Usual) { RoundsBeforeScaling = true }];
        return readers.Select(read).FirstOrDefault(rows => hash.Span.SequenceEqual(DataHash.Of(salt.Span, rows)));
    }
}
