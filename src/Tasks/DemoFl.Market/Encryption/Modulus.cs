using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// Arithmetic modulo a large odd integer. Uses OpenSSL if available, otherwise BigInteger, which is several times slower. Thread-safe.
/// </summary>
internal abstract class Modulus(BigInteger value)
{
    public BigInteger Value => value;

    /// <summary>Selects the fastest available implementation.</summary>
    public static Modulus Of(BigInteger value) => OpenSsl.IsThere ? new OpenSslModulus(value) : new ManagedModulus(value);

    /// <summary>
    /// Modular exponentiation. With OpenSSL it is constant-time for a given exponent length, so timing does not leak keys.
    /// </summary>
    public abstract BigInteger Power(BigInteger number, BigInteger exponent);

    /// <summary>Modular inverse. Not constant-time.</summary>
    /// <exception cref="ArgumentException">The number is not invertible.</exception>
    public abstract BigInteger Invert(BigInteger number);

    public abstract Residue Enter(BigInteger number);

    public abstract BigInteger Leave(Residue number);

    public Residue Multiply(Residue a, Residue b) => Multiply(a, squarings: 0, [b]);

    /// <summary>Squares a number repeatedly, then multiplies it by the factors.</summary>
    public abstract Residue Multiply(Residue number, int squarings, ReadOnlySpan<Residue> factors);

    protected static ArgumentException NoInverse() => new("The number has no inverse.");
}
