using System.Numerics;

namespace DemoFl.Market.Tests;

/// <summary>
/// A valid Paillier-Blum key whose primes are both 1 modulo a small prime. Its owner can map any ciphertext's randomness homomorphically
/// to a point of a plane, in which the powers of one fixed base cover only a line.
/// </summary>
internal static class CraftedKey
{
    public const int Order = 65_537;

    public static readonly BigInteger P = PrimeAt(337),
        Q = PrimeAt(429);
    private static readonly Func<BigInteger, long> LogP = LogarithmOf(P),
        LogQ = LogarithmOf(Q);

    public static PaillierKey Key { get; } = Of(P, Q);

    private static PaillierKey Of(BigInteger p, BigInteger q)
    {
        using var folder = new TemporaryFolder();
        string path = folder.Write("model.key", FormattableString.Invariant($"{p:x}\n{q:x}\n"));
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, SecretFile.Mode);
        }

        return PaillierKey.Load(path);
    }

    /// <summary>Projects along the direction in which the fewest values remain. Re-randomising along it changes none of them.</summary>
    public static long[] FingerprintsOf(IEnumerable<BigInteger> ciphertexts)
    {
        (long X, long Y)[] points = [.. ciphertexts.Select(c => (LogP(c), LogQ(c)))];
        return points
            .Select(p => (X: p.X - points[0].X, Y: p.Y - points[0].Y))
            .Where(direction => direction != (0, 0))
            .Select(direction => points.Select(p => ((((p.X * direction.Y) - (p.Y * direction.X)) % Order) + Order) % Order).ToArray())
            .MinBy(prints => prints.Distinct().Count())!;
    }

    private static BigInteger PrimeAt(int offset) => (2 * Order * ((new BigInteger(3) << 1005) + offset)) + 1;

    /// <summary>Discrete logarithm in the small subgroup, by baby and giant steps.</summary>
    private static Func<BigInteger, long> LogarithmOf(BigInteger prime)
    {
        const int Stride = 257;
        var field = Modulus.Of(prime);
        BigInteger generator = field.Power(2, prime / Order),
            giant = field.Power(generator, Order - Stride);
        var babies = Enumerable.Range(0, Stride).ToDictionary(i => field.Power(generator, i));
        return number =>
        {
            var element = field.Power(number % prime, prime / Order);
            int log = 0;
            while (!babies.ContainsKey(element))
            {
                element = element * giant % prime;
                log += Stride;
            }

            return log + babies[element];
        };
    }
}
