using DemoFl.V1;

namespace DemoFl.Node.Sealing;

/// <summary>What a sealed message turned out to be: its content and the context it was sealed in, or why it stays closed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct OpenedMessage(PeerContent? Content, SealContext? Context, string? Objection)
{
    /// <summary>What goes back to the sender nevertheless, for the two to begin again.</summary>
    internal (NodeId Receiver, PeerFrame Frame)? LastWord { get; init; }

    /// <summary>The offer with which the sender begins again; null where it does not.</summary>
    internal SignedOffer? Offer { get; init; }

    internal static OpenedMessage Refused(string objection) => new(null, null, objection);

    /// <summary>Never the content.</summary>
    public override string ToString() => Objection ?? "an opened message";
}
