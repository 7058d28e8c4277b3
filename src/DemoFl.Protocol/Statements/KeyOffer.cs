namespace DemoFl.Protocol;

/// <summary>
/// A leader's half of a key agreement for one slot it took (DESIGN section 5). <paramref name="FirstRound"/> is the round at
/// which the ratchet of every channel made from this offer starts, so both ends count steps from the same place.
/// </summary>
/// <remarks>
/// It is signed twice: as nodes of the first release know it, and with the key of the hybrid suite. Who knows that one goes by the second signature alone, and answers under it.
/// </remarks>
public sealed record KeyOffer(
    RunId Run, Term Term, Slot Slot, NodeId Holder, Incarnation Incarnation, Round FirstRound, ReadOnlyMemory<byte> PublicKey)
{
    /// <summary>The signature domain.</summary>
    public const string Domain = "key-offer";

    /// <summary>The suite both ends use; part of what is signed, so that another one cannot be slipped in.</summary>
    public const string Suite = "P256-HKDF-SHA256-AES256GCM";

    /// <summary>The suite of those that also know ML-KEM-768: whoever breaks the curve alone, one day, reads nothing.</summary>
    public const string HybridSuite = "P256-MLKEM768-HKDF-SHA256-AES256GCM";

    /// <summary>The holder's ML-KEM-768 encapsulation key; empty where the offer is of <see cref="Suite"/> alone.</summary>
    public ReadOnlyMemory<byte> EncapsulationKey { get; init; }

    /// <summary>Whether it can be answered under <see cref="HybridSuite"/>.</summary>
    public bool IsHybrid => !EncapsulationKey.IsEmpty;

    /// <summary>The seat that it is for.</summary>
    public Seat Seat => new(Slot, Holder, Incarnation, Term);

    /// <summary>The canonical bytes that the holder signs.</summary>
    public byte[] Statement() => Common(Suite).ToArray();

    /// <summary>What it signs besides, for those that know the hybrid suite.</summary>
    public byte[] HybridStatement() => Common(HybridSuite).Bytes(EncapsulationKey.Span).ToArray();

    private CanonicalWriter Common(string suite) => new CanonicalWriter(Domain).Text(suite).UInt128(Run.Value).UInt64(Term.Value).Int32(Slot.Index)
        .Hash(Holder.Value).UInt128(Incarnation.Value).UInt64(FirstRound.Value).Bytes(PublicKey.Span);
}

/// <summary>A party's half: its fresh key, bound to the one offer it answers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KeyAnswer(Hash256 OfferHash, NodeId Party, Incarnation Incarnation, ReadOnlyMemory<byte> PublicKey)
{
    /// <summary>The signature domain.</summary>
    public const string Domain = "key-answer";

    /// <summary>What carries a secret to the holder under its encapsulation key; empty in an answer of <see cref="KeyOffer.Suite"/>.</summary>
    public ReadOnlyMemory<byte> Ciphertext { get; init; }

    /// <summary>Whether it answers under <see cref="KeyOffer.HybridSuite"/>.</summary>
    public bool IsHybrid => !Ciphertext.IsEmpty;

    /// <summary>The canonical bytes that the party signs.</summary>
    public byte[] Statement()
    {
        var writer = new CanonicalWriter(Domain).Hash(OfferHash).Hash(Party.Value).UInt128(Incarnation.Value).Bytes(PublicKey.Span);
        return (IsHybrid ? writer.Bytes(Ciphertext.Span) : writer).ToArray();
    }

    /// <summary>The offer's bytes that it answers: those of its own suite.</summary>
    public byte[] Answered(KeyOffer offer) => IsHybrid ? offer.HybridStatement() : offer.Statement();

    /// <summary>H(offer, answer): the salt of the pair's key derivation.</summary>
    public static Hash256 Transcript(KeyOffer offer, KeyAnswer answer) => Transcript(answer.Answered(offer), answer.Statement());

    /// <summary>The same, for who has their bytes already.</summary>
    internal static Hash256 Transcript(byte[] answered, byte[] statement) =>
        new CanonicalWriter("key-transcript", besides: answered.Length + statement.Length).Bytes(answered).Bytes(statement).ToHash();
}

/// <summary>A key agreement half with its signature and what is needed to judge the signer.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Credentials(string Name, ReadOnlyMemory<byte> PublicKey, ReadOnlyMemory<byte> Certificate);

/// <summary>An offer as published: what a party checks before it answers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SignedOffer(KeyOffer Offer, Credentials Signer, ReadOnlyMemory<byte> Signature)
{
    /// <summary>Over <see cref="KeyOffer.HybridStatement"/>; empty where the offer is not hybrid.</summary>
    public ReadOnlyMemory<byte> HybridSignature { get; init; }
}

/// <summary>An answer as relayed to the holder.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SignedAnswer(KeyAnswer Answer, Credentials Signer, ReadOnlyMemory<byte> Signature);
