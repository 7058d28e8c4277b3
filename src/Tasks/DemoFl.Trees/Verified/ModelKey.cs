using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// The AES-256-GCM key of a sealed run, agreed by secure aggregation. Party i adds its additive share k_i to every party's segment of the
/// vector, and a one-time pad p_i to its own. The sum is K + p_i for each i, with K the sum of all k_i, and the server may store it.
/// </summary>
/// <remarks>
/// Shares and pads derive from the identity key and a context that covers the run and its parties. A restarted party thus recovers K, and a
/// repeated round gives the same sum, so that no pad ever covers two keys.
/// </remarks>
internal sealed class ModelKey(IPartyNode node, Hash256 context, long[] wrapped)
{
    public const int Words = 4;

    /// <summary>Words that hold the 96-bit nonce.</summary>
    public const int NonceWords = 2;

    /// <summary>Words by which a ciphertext is longer than its plaintext: the nonce and the tag.</summary>
    public const int Overhead = NonceWords + (TagBytes / sizeof(long));

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>A party's answer in the key round.</summary>
    public static long[] Contribution(IPartyNode node, Hash256 context, ImmutableArray<NodeId> parties, int length)
    {
        Span<long> secret = stackalloc long[2 * Words];
        node.DeriveSecret(context, MemoryMarshal.AsBytes(secret));
        var answer = new long[length];
        int own = parties.IndexOf(node.Id);
        for (int i = 0; i < Words * parties.Length; i++)
        {
            answer[i] = secret[Words + (i % Words)] + (i / Words == own ? secret[i % Words] : 0);
        }

        CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(secret));
        return answer;
    }

    /// <param name="values">The plaintext.</param>
    /// <param name="nonce"><see cref="NonceWords"/> random words.</param>
    public long[] Encrypt(long[] values, long[] nonce)
    {
        long[] result = [.. nonce, .. new long[Overhead - NonceWords + values.Length]];
        using var cipher = Cipher();
        cipher.Encrypt(NonceIn(nonce), Bytes(values, ..), CiphertextIn(result), TagIn(result));
        return result;
    }

    /// <exception cref="CryptographicException">The ciphertext is not under this key.</exception>
    public long[] Decrypt(long[] result)
    {
        long[] values = new long[result.Length - Overhead];
        using var cipher = Cipher();
        cipher.Decrypt(NonceIn(result), CiphertextIn(result), TagIn(result), Bytes(values, ..));
        return values;
    }

    private static Span<byte> NonceIn(long[] words) => Bytes(words, ..)[..NonceBytes];

    private static Span<byte> TagIn(long[] result) => Bytes(result, NonceWords..Overhead);

    private static Span<byte> CiphertextIn(long[] result) => Bytes(result, Overhead..);

    private static Span<byte> Bytes(long[] words, Range range) => MemoryMarshal.AsBytes(words.AsSpan(range));

    /// <summary>Unwraps the key for one use, so that this object holds no secret.</summary>
    private AesGcm Cipher()
    {
        Span<long> secret = stackalloc long[2 * Words];
        node.DeriveSecret(context, MemoryMarshal.AsBytes(secret));
        for (int i = 0; i < Words; i++)
        {
            secret[i] = wrapped[i] - secret[i];
        }

        var cipher = new AesGcm(MemoryMarshal.AsBytes(secret[..Words]), TagBytes);
        CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(secret));
        return cipher;
    }
}
