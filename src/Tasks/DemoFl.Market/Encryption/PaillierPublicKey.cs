using System.Numerics;
using DemoFl.Storage;

namespace DemoFl.Market;

/// <summary>
/// Paillier public key (Paillier 1999). Encryption is additively homomorphic: ciphertexts can be added, and multiplied by plaintext
/// constants. Thread-safe.
/// </summary>
internal sealed class PaillierPublicKey
{
    /// <summary>Minimum modulus length.</summary>
    public const int MinBits = 2048;

    private readonly Lazy<ZeroEncryptions> _zeros;

    /// <param name="n">The modulus.</param>
    /// <exception cref="ArgumentException">The modulus is too short, or even.</exception>
    public PaillierPublicKey(BigInteger n)
    {
        if (n.Sign < 0 || n.GetBitLength() < MinBits || n.IsEven)
        {
            throw new ArgumentException($"A key must be an odd number of {MinBits} bits or more.", nameof(n)).DueToInput();
        }

        N = n;
        Square = Modulus.Of(n * n);
        _zeros = new Lazy<ZeroEncryptions>(() => new ZeroEncryptions(n, Square));
    }

    /// <summary>The modulus.</summary>
    public BigInteger N { get; }

    internal Modulus Square { get; }

    /// <summary>Encrypts an integer between -n/2 and n/2 with fresh randomness.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The plaintext is out of range.</exception>
    public BigInteger Encrypt(BigInteger number) => Square.Leave(Seal(number));

    /// <summary>Adds ciphertexts homomorphically.</summary>
    public BigInteger Add(IEnumerable<BigInteger> sealedNumbers) => sealedNumbers.Aggregate((a, b) => a * b % Square.Value);

    /// <summary>Verifies a decryption proof. With a well-formed key, not even its owner can prove other plaintexts.</summary>
    public bool Holds(IReadOnlyList<BigInteger> sealedNumbers, Opening opening)
    {
        if (opening.Numbers.Count != sealedNumbers.Count || !sealedNumbers.All(IsSealed))
        {
            return false;
        }

        if (opening.Numbers.Any(number => BigInteger.Abs(number) * 2 >= N))
        {
            return false;
        }

        var proofs = (opening.MoreProofs ?? []).Prepend(opening.Proof);
        return proofs.Index().All(proof => IsRandomness(proof.Item, proof.Index));

        bool IsRandomness(BigInteger proof, int round)
        {
            BigInteger[] factors = Opening.Factors(this, sealedNumbers, opening.Numbers, round);
            BigInteger sum = factors.Zip(opening.Numbers, BigInteger.Multiply).Aggregate(BigInteger.Zero, BigInteger.Add);
            return proof.Sign > 0
                && proof < N
                && BigInteger.GreatestCommonDivisor(proof, N).IsOne
                && Together(sealedNumbers, factors) == AddPlain(Square.Power(proof, N), sum);
        }
    }

    /// <summary>Whether a value is in this key's ciphertext range.</summary>
    public bool IsSealed(BigInteger number) => number.Sign > 0 && number < Square.Value;

    /// <summary>Verifies a proof for plaintexts below 2^bits. Sound for any key with a <see cref="ModulusProof"/>.</summary>
    internal bool Holds(IReadOnlyList<BigInteger> sealedNumbers, Opening opening, int bits)
    {
        bool isInRange = opening.Numbers.All(number => number.GetBitLength() <= bits);
        int rounds = 1 + (opening.MoreProofs?.Count ?? 0);
        return isInRange && rounds == Opening.RoundsFor(this, bits) && Holds(sealedNumbers, opening);
    }

    /// <summary>Adds a known integer to a ciphertext's plaintext, modulo n.</summary>
    internal BigInteger AddPlain(BigInteger sealedNumber, BigInteger number) => Add([sealedNumber, (((number % N) + N) * N) + 1]);

    /// <summary>
    /// Multiplies by r^n for a uniform r, so that the ciphertext depends on its plaintext alone, even for the owner of a crafted key.
    /// <see cref="Encrypt"/> is over ten times faster, but its fixed base covers only a subgroup.
    /// </summary>
    internal BigInteger Rerandomise(BigInteger sealedNumber) => Add([sealedNumber, Square.Power(RandomNumber.Below(N), N)]);

    internal BigInteger[] Rerandomise(IEnumerable<BigInteger> sealedNumbers) =>
        [.. sealedNumbers.AsParallel().AsOrdered().Select(Rerandomise)];

    /// <summary>Homomorphic linear combination of ciphertexts.</summary>
    internal BigInteger Together(IReadOnlyList<BigInteger> sealedNumbers, BigInteger[] factors)
    {
        var product = Square.Enter(BigInteger.One);
        foreach (var (ciphertext, factor) in sealedNumbers.Zip(factors))
        {
            var power = Square.Enter(Square.Power(ciphertext, factor));
            product = Square.Multiply(product, power);
        }

        return Square.Leave(product);
    }

    internal Residue Seal(BigInteger number)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(BigInteger.Abs(number) * 2, N);
        return Square.Multiply(Square.Enter(((number * N) + 1 + Square.Value) % Square.Value), _zeros.Value.Next());
    }
}
