using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Storage;

namespace DemoFl.Market;

/// <summary>Paillier private key, which decrypts ciphertexts of <see cref="Public"/>. Thread-safe.</summary>
internal sealed class PaillierKey
{
    /// <summary>Default modulus length, for about 128-bit security.</summary>
    public const int UsualBits = 3072;

    private const int MostBytes = 16 * 1024;

    private readonly Half _p,
        _q;
    private readonly BigInteger _inverseOfQ;

    private PaillierKey(BigInteger p, BigInteger q)
    {
        Public = new PaillierPublicKey(p * q);
        _p = new Half(p, q);
        _q = new Half(q, p);
        _inverseOfQ = Modulus.Of(p).Invert(q % p);
    }

    /// <summary>The public key.</summary>
    public PaillierPublicKey Public { get; }

    /// <summary>Generates a key with primes from the platform's RSA generator. Takes about a second.</summary>
    public static PaillierKey Create(int bits = UsualBits)
    {
        // Fixed-base randomisation requires p = q = 3 (mod 4) and gcd(p - 1, q - 1) = 2.
        var primes = new List<BigInteger>();
        while (true)
        {
            using var rsa = RSA.Create(bits);
            var parameters = rsa.ExportParameters(includePrivateParameters: true);
            foreach (byte[] bytes in (byte[][])[parameters.P!, parameters.Q!])
            {
                var prime = new BigInteger(bytes, isUnsigned: true, isBigEndian: true);
                CryptographicOperations.ZeroMemory(bytes);
                if (prime % 4 != 3)
                {
                    continue;
                }

                if (primes.Find(other => BigInteger.GreatestCommonDivisor(other - 1, prime - 1) == 2) is { IsZero: false } fitting)
                {
                    return new PaillierKey(prime, fitting);
                }

                primes.Add(prime);
            }
        }
    }

    /// <summary>Loads a key from a file that only its owner can read.</summary>
    /// <exception cref="InvalidDataException">The file holds no key or is readable by others.</exception>
    public static PaillierKey Load(string path)
    {
        string[] primes = SecretFile.Read(path, MostBytes).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (primes.Length != 2 || !primes.All(p => p.All(char.IsAsciiHexDigit)))
        {
            throw new InvalidDataException(
                $"{path} does not hold a Paillier key. Restore the file from a backup: its models cannot be decrypted without it."
            );
        }

        return new PaillierKey(Unsigned(primes[0]), Unsigned(primes[1]));

        static BigInteger Unsigned(string hex) => BigInteger.Parse($"0{hex}", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
    }

    /// <summary>Writes the key into a file that only its owner can read.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Save(string path) =>
        DurableFile.WriteShared(
            path,
            file => file.Write(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{_p.Prime:x}\n{_q.Prime:x}\n"))),
            SecretFile.Mode
        );

    /// <summary>Decrypts to an integer between -n/2 and n/2.</summary>
    /// <exception cref="ArgumentException">The ciphertext is out of range for this key.</exception>
    public BigInteger Open(BigInteger sealedNumber)
    {
        if (!Public.IsSealed(sealedNumber))
        {
            throw new ArgumentException("The number was not encrypted by this key.", nameof(sealedNumber));
        }

        BigInteger number = Join(_p.Open(sealedNumber), _q.Open(sealedNumber));
        return number * 2 > Public.N ? number - Public.N : number;
    }

    /// <summary>Decrypts ciphertexts, with a publicly verifiable proof.</summary>
    /// <exception cref="ArgumentException">A ciphertext is out of range for this key.</exception>
    public Opening Open(IReadOnlyList<BigInteger> sealedNumbers)
    {
        return Prove(sealedNumbers, [.. sealedNumbers.AsParallel().AsOrdered().Select(Open)]);
    }

    /// <summary>Proves that ciphertexts hold these plaintexts.</summary>
    internal Opening Prove(IReadOnlyList<BigInteger> sealedNumbers, BigInteger[] numbers, int rounds = 1)
    {
        var combinations = Enumerable.Range(0, rounds).Select(round => Opening.Factors(Public, sealedNumbers, numbers, round));
        BigInteger[] proofs = [.. combinations.Select(factors => RootOf(Public.Together(sealedNumbers, factors)))];
        return new Opening(numbers, proofs[0]) { MoreProofs = rounds > 1 ? proofs[1..] : null };
    }

    /// <summary>The <see cref="ModulusProof"/> of this key.</summary>
    internal BigInteger[] ProveModulus() => [.. ModulusProof.ChallengesOf(Public.N).Select(RootOf)];

    /// <summary>Batch test of plaintexts by one decryption of a secret random combination. It errs with probability 2^-64.</summary>
    internal bool Encrypts(IReadOnlyList<BigInteger> sealedNumbers, IReadOnlyList<BigInteger> numbers)
    {
        if (sealedNumbers.Count != numbers.Count || !sealedNumbers.All(Public.IsSealed))
        {
            return false;
        }

        BigInteger[] factors = [.. numbers.Select(_ => RandomNumber.OfBits(64))];
        BigInteger expected = factors.Zip(numbers, BigInteger.Multiply).Aggregate(BigInteger.Zero, BigInteger.Add);
        return ((Open(Public.Together(sealedNumbers, factors)) - expected) % Public.N).IsZero;
    }

    /// <summary>The n-th root modulo n; for a ciphertext, its randomness.</summary>
    private BigInteger RootOf(BigInteger number) => Join(_p.RandomnessOf(number), _q.RandomnessOf(number));

    /// <summary>Combines residues mod p and mod q by the Chinese remainder theorem (CRT).</summary>
    private BigInteger Join(BigInteger byP, BigInteger byQ)
    {
        BigInteger steps = (byP - byQ) * _inverseOfQ % _p.Prime;
        return byQ + (_q.Prime * (steps.Sign < 0 ? steps + _p.Prime : steps));
    }

    /// <summary>Decryption modulo one prime. Both halves together take a quarter of the time of direct decryption.</summary>
    private sealed class Half(BigInteger prime, BigInteger other)
    {
        private readonly Modulus _square = Modulus.Of(prime * prime);
        private readonly Modulus _field = Modulus.Of(prime);
        private readonly BigInteger _factor = prime - Modulus.Of(prime).Invert(other % prime);

        /// <summary>Inverse of n mod (prime - 1), which recovers r from r^n.</summary>
        private readonly BigInteger _root = new ManagedModulus(prime - 1).Invert(prime * other % (prime - 1));

        public BigInteger Prime => prime;

        public BigInteger RandomnessOf(BigInteger sealedNumber) => _field.Power(sealedNumber % prime, _root);

        public BigInteger Open(BigInteger sealedNumber) =>
            (_square.Power(sealedNumber % _square.Value, prime - 1) - 1) / prime * _factor % prime;
    }
}
