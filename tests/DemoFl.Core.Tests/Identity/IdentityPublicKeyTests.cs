using System.Security.Cryptography;

namespace DemoFl.Identity.Tests;

public sealed class IdentityPublicKeyTests
{
    private const int PointAt = 27;

    /// <summary>The platform is the oracle: it takes a key by checking it in full.</summary>
    [Fact]
    public void IsValid_KeysAndKeysWithABitFlipped_AgreesWithThePlatform()
    {
        var random = new Random(1);
        for (int i = 0; i < 50; i++)
        {
            byte[] key = Samples.NewPublicKey();
            Assert.True(IdentityPublicKey.IsValid(key));

            key[random.Next(PointAt, key.Length)] ^= (byte)(1 << random.Next(8));
            Assert.Equal(PlatformTakes(key), IdentityPublicKey.IsValid(key));
            Assert.False(IdentityPublicKey.IsValid(key));
        }
    }

    /// <summary>x and x + p are the same coordinate; one key must not have two ids.</summary>
    [Fact]
    public void IsValid_CoordinateBeyondTheField_IsRefused()
    {
        byte[] key = Samples.NewPublicKey();
        Convert.FromHexString("66485C780E2F83D72433BD5D84A06BB6541C2AF31DAE871728BF856A174F93F4").CopyTo(key, PointAt + 32);
        key.AsSpan(PointAt, 32).Clear();
        Assert.True(IdentityPublicKey.IsValid(key));

        Convert.FromHexString("FFFFFFFF00000001000000000000000000000000FFFFFFFFFFFFFFFFFFFFFFFF").CopyTo(key, PointAt);
        Assert.False(IdentityPublicKey.IsValid(key));
    }

    private static bool PlatformTakes(byte[] key)
    {
        using var platform = ECDsa.Create();
        try
        {
            platform.ImportSubjectPublicKeyInfo(key, out _);
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }
}
