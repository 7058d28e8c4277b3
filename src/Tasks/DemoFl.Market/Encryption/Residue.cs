using System.Numerics;

namespace DemoFl.Market;

/// <summary>A residue in the internal form of its <see cref="Modulus"/> (Montgomery form with OpenSSL).</summary>
internal readonly struct Residue(BigInteger form)
{
    public BigInteger Form => form;
}
