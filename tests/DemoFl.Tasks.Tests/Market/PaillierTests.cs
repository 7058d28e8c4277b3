using System.Numerics;

namespace DemoFl.Market.Tests;

public sealed class PaillierTests(MarketKey made) : IClassFixture<MarketKey>
{
    private readonly PaillierKey _key = made.Key;

    public static TheoryData<string> Numbers => ["0", "1", "-1", "123456789012345678901234567890", "-987654321098765432109876543210"];

    [Theory]
    [MemberData(nameof(Numbers))]
    public void Open_WhatWasEncrypted_GivesTheNumber(string text)
    {
        var number = BigInteger.Parse(text, System.Globalization.CultureInfo.InvariantCulture);
        Assert.Equal(number, _key.Open(_key.Public.Encrypt(number)));
    }

    [Fact]
    public void Open_TextbookCiphertext_GivesThePlaintext()
    {
        // Textbook Paillier (1999): (1 + n)^m r^n, without optimisations.
        var n = _key.Public.N;
        BigInteger message = BigInteger.Pow(7, 500),
            random = BigInteger.Pow(3, 1000) % n;
        BigInteger sealedNumber = BigInteger.ModPow(n + 1, message, n * n) * BigInteger.ModPow(random, n, n * n) % (n * n);
        Assert.Equal(message, _key.Open(sealedNumber));
    }

    [Fact]
    public void Open_TheEndsOfTheRange_Fit()
    {
        BigInteger largest = _key.Public.N / 2;
        Assert.Equal(largest, _key.Open(_key.Public.Encrypt(largest)));
        Assert.Equal(-largest, _key.Open(_key.Public.Encrypt(-largest)));
        Assert.Throws<ArgumentOutOfRangeException>(() => _key.Public.Encrypt(largest + 1));
    }

    [Fact]
    public void Add_EncryptedNumbers_GivesTheirSum() =>
        Assert.Equal(-35, _key.Open(_key.Public.Add([_key.Public.Encrypt(5), _key.Public.Encrypt(-42), _key.Public.Encrypt(2)])));

    [Fact]
    public void Encrypt_Twice_HasNothingInCommon()
    {
        BigInteger first = _key.Public.Encrypt(1),
            second = _key.Public.Encrypt(1);
        Assert.NotEqual(first, second);

        // Without randomness both would be 1 + n, which everybody can compute.
        Assert.NotEqual(_key.Public.N + 1, first);
    }

    [Slow]
    [Fact]
    public void Open_WithAnotherKey_GivesNothingOfTheNumber()
    {
        var other = PaillierKey.Create(PaillierPublicKey.MinBits);
        Assert.NotEqual(12, other.Open(_key.Public.Encrypt(12) % BigInteger.Pow(other.Public.N, 2)));
    }

    [Fact]
    public void Open_ANumberThatIsNoEncryption_IsRefused()
    {
        Assert.Throws<ArgumentException>(() => _key.Open(0));
        Assert.Throws<ArgumentException>(() => _key.Open(BigInteger.Pow(_key.Public.N, 2)));
    }

    [Fact]
    public void PublicKey_ShortOrEven_IsRefused()
    {
        Assert.Throws<ArgumentException>(() => new PaillierPublicKey((BigInteger.One << 1024) + 1));
        Assert.Throws<ArgumentException>(() => new PaillierPublicKey(BigInteger.One << 3000));
    }

    [Fact]
    public void Create_UsualLength_HasPrimesOfTheFormThatItNeeds()
    {
        // Two primes that are 3 mod 4 give n = 1 mod 4. Then -x^2 is a quadratic non-residue, as fixed-base randomisation requires.
        Assert.Equal(BigInteger.One, _key.Public.N % 4);
        Assert.Equal(PaillierPublicKey.MinBits, _key.Public.N.GetBitLength());
        Assert.DoesNotContain(
            _key.Public.N.ToString(System.Globalization.CultureInfo.InvariantCulture)[..9],
            _key.ToString()!,
            StringComparison.Ordinal
        );
    }
}
