using System.Numerics;
using System.Security.Cryptography;

namespace DemoFl.Market;

/// <summary>Large integers from the system's secure random generator, or derived from a key.</summary>
internal static class RandomNumber
{
    /// <summary>A uniform integer in [1, limit), with bias below 2^-128.</summary>
    public static BigInteger Below(BigInteger limit) => (OfBits((int)limit.GetBitLength() + 128) % (limit - 1)) + 1;

    /// <summary>A uniform integer in [0, 2^bits).</summary>
    public static BigInteger OfBits(int bits)
    {
        byte[] bytes = RandomNumberGenerator.GetBytes((bits + 7) / 8);
        return new BigInteger(bytes, isUnsigned: true) >> ((bytes.Length * 8) - bits);
    }

    /// <summary>Pseudorandom integers in [0, limit), with bias below 2^-128, by the counter-mode KDF of NIST SP 800-108.</summary>
    public static IEnumerable<BigInteger> Derive(byte[] key, string label, BigInteger limit, int count)
    {
        int length = limit.GetByteCount(isUnsigned: true) + 16;
        byte[] bytes = SP800108HmacCounterKdf.DeriveBytes(key, HashAlgorithmName.SHA512, label, context: "", count * length);
        return bytes.Chunk(length).Select(chunk => new BigInteger(chunk, isUnsigned: true) % limit);
    }
}
