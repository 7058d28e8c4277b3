using DemoFl.Identity;

namespace DemoFl.Node.Sealing;

/// <summary>A node's identity key, ephemeral key source and trust policy. Thread-safe.</summary>
internal sealed class Keyring(string name, IdentityKey identity, ReadOnlyMemory<byte> certificate, ITrustPolicy trust, TimeProvider clock)
    : IKeyring<PairKeys>
{
    /// <inheritdoc/>
    public Credentials Own => new(name, identity.PublicKey, certificate);

    /// <summary>The node whose keys these are.</summary>
    public NodeId Id => new(new Hash256(identity.Id.Span));

    /// <inheritdoc/>
    IHalfKey<PairKeys> IKeyring<PairKeys>.Create(bool offers) => new EphemeralKey(offers);

    /// <inheritdoc/>
    public byte[] Sign(string domain, byte[] statement) => identity.Sign(domain, statement);

    /// <inheritdoc/>
    public bool Verify(NodeId signer, ReadOnlyMemory<byte> publicKey, string domain, byte[] statement, ReadOnlyMemory<byte> signature) =>
        Signature.Verify(publicKey.Span, domain, statement, signature.Span);

    /// <inheritdoc/>
    public string? Refusal(NodeId node, Credentials signer)
    {
        if (new NodeId(Hash256.Of(signer.PublicKey.Span)) != node)
        {
            return "its signer is not the node it names";
        }

        var claim = new IdentityClaim(signer.Name, signer.PublicKey, signer.Certificate);
        var decision = trust.Judge(claim, clock.GetUtcNow());
        return (decision as TrustDecision.Refused)?.Reason;
    }
}
