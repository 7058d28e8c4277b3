using System.Numerics;

namespace DemoFl.Market.Tests;

public sealed class FixedBasePowersTests
{
    private static readonly BigInteger Prime = (BigInteger.One << 521) - 1;

    /// <summary>An ignored exponent bit would reduce the entropy of encryption, and no other test would notice.</summary>
    [Theory]
    [InlineData(96)]
    [InlineData(1024)]
    [InlineData(1536)]
    public void Of_AnyExponent_IsThePowerAndAsLongAsWasAskedFor(int bits)
    {
        var modulus = Modulus.Of(Prime);
        var powers = new FixedBasePowers(modulus, 3, bits);
        byte[] drawn = new byte[powers.ExponentBytes];
        new Random(bits).NextBytes(drawn);

        Assert.InRange(8 * powers.ExponentBytes, bits, bits + 95);
        Assert.All([drawn, new byte[drawn.Length], [.. drawn.Select(_ => byte.MaxValue)]], (byte[] exponent) =>
            Assert.Equal(BigInteger.ModPow(3, new BigInteger(exponent, isUnsigned: true), Prime), modulus.Leave(powers.Of(exponent)))
        );
    }
}
