using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace DemoFl.Market;

/// <summary>
/// Plaintexts with a batched proof of correct decryption: the randomness of a random linear combination of the ciphertexts.
/// </summary>
/// <param name="Numbers">The plaintexts.</param>
/// <param name="Proof">Encryption randomness of the combined ciphertext.</param>
internal sealed record Opening(IReadOnlyList<BigInteger> Numbers, BigInteger Proof)
{
    private const int FactorBytes = 16;

    /// <summary>The proofs of further independent combinations; null if one suffices.</summary>
    public IReadOnlyList<BigInteger>? MoreProofs { get; init; }

    /// <summary>
    /// Combinations needed for a soundness error of 2^-128 with plaintexts below 2^bits, even if n has small factors. A plaintext that
    /// is wrong by Δ passes one with probability gcd(Δ, n) / n, which both the range and the smallest factor bound.
    /// </summary>
    internal static int RoundsFor(PaillierPublicKey key, int bits) =>
        (int)Math.Ceiling(8.0 * FactorBytes / Math.Max(ModulusProof.FactorBits, key.N.GetBitLength() - bits - 2));

    /// <summary>Derives the coefficients from the key, ciphertexts and plaintexts (Fiat-Shamir).</summary>
    internal static BigInteger[] Factors(
        PaillierPublicKey key,
        IReadOnlyList<BigInteger> sealedNumbers,
        IReadOnlyList<BigInteger> numbers,
        int round
    )
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> length = stackalloc byte[sizeof(int)];
        foreach (var number in sealedNumbers.Concat(numbers).Prepend(key.N))
        {
            byte[] bytes = number.ToByteArray();
            BinaryPrimitives.WriteInt32LittleEndian(length, bytes.Length);
            hash.AppendData(length);
            hash.AppendData(bytes);
        }

        byte[] seed = hash.GetHashAndReset();
        var factors = new BigInteger[numbers.Count];
        for (int i = 0; i < factors.Length; i++)
        {
            int counter = (round * factors.Length) + i;
            byte[] block = HMACSHA256.HashData(seed, BitConverter.GetBytes(counter));
            factors[i] = new BigInteger(block.AsSpan(0, FactorBytes), isUnsigned: true);
        }

        return factors;
    }
}
