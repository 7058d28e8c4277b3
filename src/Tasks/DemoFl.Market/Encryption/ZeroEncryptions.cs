using System.Numerics;
using System.Security.Cryptography;

namespace DemoFl.Market;

/// <summary>
/// Fresh encryptions of zero, which randomise ciphertexts. They are powers of one fixed base (Damgård, Jurik and Nielsen 2010), which is
/// much faster than computing r^n. The encrypting party chooses the base, so it need not trust another's.
/// </summary>
internal sealed class ZeroEncryptions
{
    /// <summary>Encryptions with small tables, after which the large ones would have repaid their set-up.</summary>
    public const int WarmUp = 512;

    private readonly FixedBasePowers _small;
    private readonly Lazy<FixedBasePowers> _large;
    private long _count;

    /// <param name="n">The public key.</param>
    /// <param name="square">Its square.</param>
    public ZeroEncryptions(BigInteger n, Modulus square)
    {
        // Exponents are half as long as the key.
        BigInteger root = RandomNumber.Below(n);
        var zero = square.Power(n - (root * root % n), n);
        int bits = (int)((n.GetBitLength() + 1) / 2);
        _small = new FixedBasePowers(square, zero, bits, rows: 8);
        _large = new(() => new FixedBasePowers(square, zero, bits));
    }

    public Residue Next()
    {
        var powers = Interlocked.Increment(ref _count) <= WarmUp ? _small : _large.Value;
        return powers.Of(RandomNumberGenerator.GetBytes(powers.ExponentBytes));
    }
}
