namespace DemoFl.Protocol;

/// <summary>
/// A leader's half of a key agreement for one slot it took (DESIGN section 5). <paramref name="FirstRound"/> is the round at
/// which the ratchet of every channel made from this offer starts, so both ends count steps from the same place.
/// </summary>
internal sealed record KeyOffer(
    RunId Run, Term Term, Slot Slot, NodeId Holder, Incarnation Incarnation, Round FirstRound, ReadOnlyMemory<byte> PublicKey)
{
    /// <summary>The signature domain.</summary>
    public const string Domain = "key-offer";

    /// <summary>The algorithms of a channel, which are signed. Breaking ECDH alone, or ML-KEM alone, reveals nothing.</summary>
    public const string Suite = "P256-MLKEM768-HKDF-SHA256-AES256GCM";

    /// <summary>The holder's ML-KEM-768 encapsulation key.</summary>
    public ReadOnlyMemory<byte> EncapsulationKey { get; init; }

    /// <summary>The seat that it is for.</summary>
    public Seat Seat => new(Slot, Holder, Incarnation, Term);

    /// <summary>The canonical bytes that the holder signs.</summary>
    public byte[] Statement() => new CanonicalWriter(Domain).Text(Suite).UInt128(Run.Value)
        .UInt64(Term.Value).Int32(Slot.Index).Hash(Holder.Value).UInt128(Incarnation.Value)
        .UInt64(FirstRound.Value).Bytes(PublicKey.Span).Bytes(EncapsulationKey.Span).ToArray();
}

/// <summary>A party's half: its fresh key, bound to the one offer it answers.</summary>
internal sealed record KeyAnswer(Hash256 OfferHash, NodeId Party, Incarnation Incarnation, ReadOnlyMemory<byte> PublicKey)
{
    /// <summary>The signature domain.</summary>
    public const string Domain = "key-answer";

    /// <summary>What carries a secret to the holder under its encapsulation key.</summary>
    public ReadOnlyMemory<byte> Ciphertext { get; init; }

    /// <summary>The canonical bytes that the party signs.</summary>
    public byte[] Statement() => new CanonicalWriter(Domain).Hash(OfferHash).Hash(Party.Value)
        .UInt128(Incarnation.Value).Bytes(PublicKey.Span).Bytes(Ciphertext.Span).ToArray();

    /// <summary>H(offer, answer), from their statements: the salt of the pair's key derivation.</summary>
    internal static Hash256 Transcript(byte[] answered, byte[] statement) =>
        new CanonicalWriter("key-transcript", besides: answered.Length + statement.Length).Bytes(answered).Bytes(statement).ToHash();
}

/// <summary>A key agreement half with its signature and what is needed to judge the signer.</summary>
internal sealed record Credentials(string Name, ReadOnlyMemory<byte> PublicKey, ReadOnlyMemory<byte> Certificate);

/// <summary>An offer as published: what a party checks before it answers.</summary>
internal sealed record SignedOffer(KeyOffer Offer, Credentials Signer, ReadOnlyMemory<byte> Signature);

/// <summary>An answer as relayed to the holder.</summary>
internal sealed record SignedAnswer(KeyAnswer Answer, Credentials Signer, ReadOnlyMemory<byte> Signature);
