using System.Numerics;

namespace DemoFl.Market.Tests;

public sealed class ModulusTests
{
    private static readonly BigInteger Odd = BigInteger.Pow(3, 1200) + 2;

    public static TheoryData<string> Ways => ["managed", "openssl"];

    [Slow]
    [Theory]
    [MemberData(nameof(Ways))]
    public void Modulus_EitherImplementation_MatchesBigInteger(string way)
    {
        Modulus modulus;
        if (way == "managed")
        {
            modulus = new ManagedModulus(Odd);
        }
        else if (OpenSsl.IsThere)
        {
            modulus = new OpenSslModulus(Odd);
        }
        else
        {
            modulus = Modulus.Of(Odd);
        }

        for (int i = 0; i < 50; i++)
        {
            BigInteger a = RandomNumber.Below(Odd),
                b = RandomNumber.Below(Odd);
            Assert.Equal(a * b % Odd, modulus.Leave(modulus.Multiply(modulus.Enter(a), modulus.Enter(b))));
            BigInteger exponent = i < 3 ? b : RandomNumber.OfBits(3 * i);
            Assert.Equal(BigInteger.ModPow(a, exponent, Odd), modulus.Power(a, exponent));
            if (BigInteger.GreatestCommonDivisor(a, Odd).IsOne)
            {
                Assert.Equal(BigInteger.One, modulus.Invert(a) * a % Odd);
            }
        }

        Assert.Throws<ArgumentException>(() => modulus.Invert(0));
    }

    [Theory]
    [InlineData(30, 5)]
    [InlineData(30, 6)]
    [InlineData(30, 30 / 3)]
    public void PowerTables_AnyExponents_GiveTheProductOfPowers(int exponentBits, int digitBits)
    {
        var modulus = Modulus.Of(Odd);
        BigInteger[] numbers = [RandomNumber.Below(Odd), RandomNumber.Below(Odd), RandomNumber.Below(Odd)];
        uint[] exponents = [0, (1u << exponentBits) - 1, 123_456_789];
        BigInteger expected = numbers
            .Zip(exponents)
            .Aggregate(BigInteger.One, (product, pair) => product * BigInteger.ModPow(pair.First, pair.Second, Odd) % Odd);
        Assert.Equal(expected, modulus.Leave(new PowerTables(modulus, numbers, exponentBits, digitBits).Multiply(exponents)));
    }
}
