namespace DemoFl.Institution;

/// <summary>One member of a federation without a server, as every member's list has it.</summary>
/// <param name="Name">A <see cref="Identity.NodeName"/>.</param>
/// <param name="Address">Where it listens: https, with host and port.</param>
/// <param name="PublicKey">Its identity key, encoded (<see cref="Identity.IdentityPublicKey"/>).</param>
internal sealed record Peer(string Name, Uri Address, ReadOnlyMemory<byte> PublicKey)
{
    /// <summary>SHA-256 of its key.</summary>
    public NodeId Id => new(Hash256.Of(PublicKey.Span));
}
