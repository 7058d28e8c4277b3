using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// Non-interactive zero-knowledge proof that gcd(n, φ(n)) = 1, so that every ciphertext has exactly one plaintext and one randomness
/// (Goldberg, Reyzin, Sagga and Baldimtsi 2019, section 3.2). It consists of n-th roots of values derived from n. If a prime p divides
/// both n and φ(n), at most one value in p has such a root, so the soundness error is 2^-128.
/// </summary>
internal static class ModulusProof
{
    /// <summary>A proven modulus has no factor of this many bits or fewer.</summary>
    public const int FactorBits = 16;

    /// <summary>Bounds the verifier's work.</summary>
    public const int MaxBits = 8192;

    private const int Roots = 128 / FactorBits;

    public static IEnumerable<BigInteger> ChallengesOf(BigInteger n) =>
        RandomNumber.Derive(n.ToByteArray(), "DemoFl Paillier modulus", n, Roots);

    public static bool Holds(BigInteger n, IReadOnlyList<BigInteger>? roots)
    {
        if (roots?.Count != Roots || n.GetBitLength() > MaxBits)
        {
            return false;
        }

        if (roots.Any(root => root.Sign <= 0 || root >= n) || HasSmallFactor(n))
        {
            return false;
        }

        var modulus = Modulus.Of(n);
        return roots.Select(root => modulus.Power(root, n)).SequenceEqual(ChallengesOf(n));
    }

    private static bool HasSmallFactor(BigInteger n)
    {
        var oddDivisors = Enumerable.Sequence(3, 1 << FactorBits, 2);
        return n.IsEven || oddDivisors.Any(d => (n % d).IsZero);
    }
}
