namespace DemoFl.Protocol;

/// <summary>
/// Identifies a Raft member's storage; drawn at random when it starts on an empty disk. A changed id means that its earlier votes and
/// acknowledgements are lost.
/// </summary>
/// <param name="Value">0 for a stored log without an id.</param>
internal readonly record struct DiskId(ulong Value)
{
    /// <summary>The disk of such a log, whose member is a voter.</summary>
    public static readonly DiskId Unnumbered;

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("x16", System.Globalization.CultureInfo.InvariantCulture);
}
