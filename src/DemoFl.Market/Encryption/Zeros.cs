using System.Numerics;
using System.Security.Cryptography;

namespace DemoFl.Market;

/// <summary>
/// Fresh encryptions of zero, which hide whatever they are multiplied with. They are powers of one of them, as Damgård, Jurik and Nielsen showed to be enough (2010), and take
/// a small part of the usual time. Whoever encrypts chooses that one: nobody else's choice needs to be trusted.
/// </summary>
internal sealed class Zeros
{
    private readonly FixedBasePowers _powers;

    /// <param name="n">The public key.</param>
    /// <param name="square">Its square.</param>
    public Zeros(BigInteger n, Modulus square)
    {
        // Exponents are half as long as the key.
        BigInteger root = RandomNumber.Below(n);
        _powers = new FixedBasePowers(square, square.Power(n - (root * root % n), n), (int)((n.GetBitLength() + 1) / 2));
    }

    public Residue Next() => _powers.Of(RandomNumberGenerator.GetBytes(_powers.ExponentBytes));
}
