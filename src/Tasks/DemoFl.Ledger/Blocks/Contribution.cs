using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>A party's noisy gradient, signed for one specific block.</summary>
/// <param name="Holder">Party index; -1 under a pseudonym.</param>
/// <param name="Vector">The gradient in fixed point.</param>
/// <param name="Signature">Signature by the party or its pseudonym.</param>
/// <param name="By">The pseudonym, or null.</param>
internal sealed record Contribution(int Holder, ImmutableArray<long> Vector, ReadOnlyMemory<byte> Signature, Pseudonym? By = null)
{
    private const string Domain = "ledger-vector";

    /// <summary>The hash of the vector, and of the pseudonym. Parties with equal gradients have equal hashes.</summary>
    public Hash256 Hash { get; } = HashOf(Vector.AsSpan(), By);

    /// <summary>Whether all coordinates are within bounds. Computed right after the hash, while the vector is in cache.</summary>
    internal bool IsInRange { get; } = !Vector.AsSpan().ContainsAnyExceptInRange(-VectorUnits.Most, VectorUnits.Most);

    /// <summary>Sort key within a block.</summary>
    internal string Author => By?.Name ?? string.Create(CultureInfo.InvariantCulture, $"{Holder:D8}");

    /// <summary>Signs a vector for the block after the given parent.</summary>
    public static Contribution Of(int holder, long[] vector, Hash256 previous, IdentityKey key) =>
        new(holder, ImmutableCollectionsMarshal.AsImmutableArray(vector), key.Sign(Domain, Statement(previous, HashOf(vector))));

    /// <summary>Signs a vector with a pseudonym's key.</summary>
    internal static Contribution Under(Pseudonym by, ImmutableArray<long> vector, Hash256 previous, IdentityKey key) =>
        new(-1, vector, key.Sign(Domain, Statement(previous, HashOf(vector.AsSpan(), by))), by);

    /// <summary>Whether its party, or an admitted pseudonym, signed it for the block after the given parent.</summary>
    public bool IsSigned(LedgerTerms terms, Hash256 previous)
    {
        bool isKnown = By is null ? !terms.HasPseudonyms && terms.HasData(Holder) : terms.HasPseudonyms && By.IsAdmitted(terms, previous);
        return isKnown
            && Identity.Signature.Verify(
                By is null ? terms.Holders[Holder].Key.AsSpan() : By.Key.Span,
                Domain,
                Statement(previous, Hash),
                Signature.Span
            );
    }

    /// <summary>Serialises the contribution as in a block file.</summary>
    public byte[] ToBytes()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        BlockFile.Write(this, writer);
        return bytes.ToArray();
    }

    /// <summary>Parses a contribution.</summary>
    /// <exception cref="InvalidDataException">The bytes are malformed or do not match the terms.</exception>
    public static Contribution Read(byte[] bytes, LedgerTerms terms)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        try
        {
            return BlockFile.ReadContribution(reader, terms);
        }
        catch (Exception e) when (e is EndOfStreamException or FormatException)
        {
            throw new InvalidDataException("it is truncated or corrupt", e);
        }
    }

    private static byte[] Statement(Hash256 previous, Hash256 vector) => [.. previous.ToArray(), .. vector.ToArray()];

    private static Hash256 HashOf(ReadOnlySpan<long> vector, Pseudonym? by) =>
        by is null ? HashOf(vector) : Hash256.Of([.. HashOf(vector).ToArray(), .. by.ToBytes()]);

    internal static Hash256 HashOf(ReadOnlySpan<long> vector)
    {
        if (BitConverter.IsLittleEndian)
        {
            return Hash256.Of(MemoryMarshal.AsBytes(vector));
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        foreach (long value in vector)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
            hash.AppendData(bytes);
        }

        return new Hash256(hash.GetHashAndReset());
    }
}
