namespace DemoFl.Protocol;

/// <summary>What a <see cref="ChannelBook{TKeys}"/> needs of its host: keys, signatures, and a judgement of who is whom.</summary>
public interface IKeyring<TKeys>
    where TKeys : class, IChannelKeys
{
    /// <summary>This node's name, key and certificate.</summary>
    Credentials Own { get; }

    /// <summary>Whether this node knows <see cref="KeyOffer.HybridSuite"/>, as all since the second release do.</summary>
    bool KnowsHybrid => true;

    /// <summary>Makes a fresh key, to offer or to answer with.</summary>
    IHalfKey<TKeys> Create(bool offers);

    /// <summary>Signs with this node's identity.</summary>
    byte[] Sign(string domain, byte[] statement);

    /// <summary>Whether a node signed this with the key.</summary>
    bool Verify(NodeId signer, ReadOnlyMemory<byte> publicKey, string domain, byte[] statement, ReadOnlyMemory<byte> signature);

    /// <summary>Why these are not a node's credentials, or null.</summary>
    string? Refusal(NodeId node, Credentials signer);

    /// <summary>What is wrong with a half of a key agreement, or null. The signature first: nobody may pin a name to a key that it does not hold.</summary>
    string? Objection(NodeId node, Credentials signer, string domain, byte[] statement, ReadOnlyMemory<byte> signature) =>
        Verify(node, signer.PublicKey, domain, statement, signature) ? Refusal(node, signer) : "its signature does not verify";
}

/// <summary>This end's key of an agreement that is not made yet, or is made with many.</summary>
public interface IHalfKey<out TKeys> : IDisposable
    where TKeys : class, IChannelKeys
{
    /// <summary>What the other end gets.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>What it gets besides where this end offers and knows the hybrid suite; else empty.</summary>
    ReadOnlyMemory<byte> EncapsulationKey { get; }

    /// <summary>Makes a second secret for who has offered this, and returns what carries it there; null where that is no key. <see cref="Agree"/> then uses it.</summary>
    ReadOnlyMemory<byte>? Encapsulate(ReadOnlyMemory<byte> encapsulationKey);

    /// <summary>The keys of a channel, bound to the offer and the answer by their <see cref="KeyAnswer.Transcript(KeyOffer, KeyAnswer)"/>; null where the peer's is no key.</summary>
    TKeys? Agree(KeyOffer offer, KeyAnswer answer, Hash256 transcript, bool asHolder);
}

/// <summary>The keys of a channel, whatever they are made of: new ones for every round.</summary>
public interface IChannelKeys : IDisposable
{
    /// <summary>The oldest round whose keys still exist.</summary>
    Round Oldest { get; }

    /// <summary>Something that the peer sealed has opened.</summary>
    bool IsConfirmed { get; }

    /// <summary>Whether the keys of a round can be had.</summary>
    bool Reaches(Round round);

    /// <summary>Erases the keys of every round up to this one, which they reach.</summary>
    void Close(Round round);
}
