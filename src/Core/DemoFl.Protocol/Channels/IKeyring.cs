namespace DemoFl.Protocol;

/// <summary>The cryptography that a host supplies to <see cref="ChannelBook{TKeys}"/>: keys, signatures and authentication.</summary>
internal interface IKeyring<TKeys>
    where TKeys : class, IChannelKeys
{
    /// <summary>This node's name, key and certificate.</summary>
    Credentials Own { get; }

    /// <summary>Creates an ephemeral key for an offer or an answer.</summary>
    IHalfKey<TKeys> Create(bool offers);

    /// <summary>Signs with this node's identity.</summary>
    byte[] Sign(string domain, byte[] statement);

    /// <summary>Whether a node signed this with the key.</summary>
    bool Verify(NodeId signer, ReadOnlyMemory<byte> publicKey, string domain, byte[] statement, ReadOnlyMemory<byte> signature);

    /// <summary>Authenticates a node's credentials; returns the error, or null.</summary>
    string? Refusal(NodeId node, Credentials signer);

    /// <summary>
    /// Authenticates a key offer or answer; returns the error, or null. Checks the signature first, so that a name cannot be pinned to a
    /// key without proof of possession.
    /// </summary>
    string? Objection(NodeId node, Credentials signer, string domain, byte[] statement, ReadOnlyMemory<byte> signature) =>
        Verify(node, signer.PublicKey, domain, statement, signature) ? Refusal(node, signer) : "its signature does not verify";
}

/// <summary>One side's ephemeral key in a key agreement. A leader's key serves many parties.</summary>
internal interface IHalfKey<out TKeys> : IDisposable
    where TKeys : class, IChannelKeys
{
    /// <summary>The ECDH public key.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>The ML-KEM encapsulation key of an offer; otherwise empty.</summary>
    ReadOnlyMemory<byte> EncapsulationKey { get; }

    /// <summary>Encapsulates an ML-KEM secret for <see cref="Agree"/> and returns the ciphertext; null if the key is invalid.</summary>
    ReadOnlyMemory<byte>? Encapsulate(ReadOnlyMemory<byte> encapsulationKey);

    /// <summary>
    /// Derives channel keys bound to the <see cref="KeyAnswer.Transcript"/>; null if the peer's key is invalid.
    /// </summary>
    TKeys? Agree(KeyOffer offer, KeyAnswer answer, Hash256 transcript, bool asHolder);
}

/// <summary>A channel's keys, ratcheted every round.</summary>
internal interface IChannelKeys : IDisposable
{
    /// <summary>The oldest round whose keys still exist.</summary>
    Round Oldest { get; }

    /// <summary>Whether a message from the peer has been authenticated.</summary>
    bool IsConfirmed { get; }

    /// <summary>Whether a round's keys can be derived.</summary>
    bool Reaches(Round round);

    /// <summary>Erases the keys up to and including this round, which must be reachable.</summary>
    void Close(Round round);
}
