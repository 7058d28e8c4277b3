using System.Security.Cryptography;
using DemoFl.Channels.Curve;

namespace DemoFl.Channels.Tests;

public sealed class CurveKeyTests
{
    [Fact]
    public void Create_WhereTheRuntimeUsesOpenSsl3_GoesToItDirectly()
    {
        using var key = CurveKey.Create();
        Assert.Equal(
            OperatingSystem.IsLinux() && SafeEvpPKeyHandle.OpenSslVersion is >= 0x3000_0000 and < 0x4000_0000,
            key is OpenSslCurveKey
        );
    }

    [Fact]
    public void TryAgree_FreshKeys_GivesThePlatformsSecretAlsoWhereNumbersBeginWithZero()
    {
        using var platforms = new PlatformCurveKey(ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256));
        byte[] ours = new byte[CurveKey.CoordinateSize],
            theirs = new byte[CurveKey.CoordinateSize];
        var points = new HashSet<string>();
        for (bool shortPoint = false, shortSecret = false; !(shortPoint && shortSecret); )
        {
            using var key = CurveKey.Create();
            Assert.True(key.TryAgree(platforms.Point, ours));
            Assert.True(platforms.TryAgree(key.Point, theirs));
            Assert.Equal(theirs, ours);
            Assert.True(points.Add(Convert.ToHexString(key.Point)), "A key was made twice.");
            shortPoint = shortPoint || key.Point[1] == 0;
            shortSecret = shortSecret || ours[0] == 0;
        }
    }

    [Fact]
    public void TryAgree_AfterAPointWasRefused_AgreesAsBefore()
    {
        using CurveKey key = CurveKey.Create(),
            peer = CurveKey.Create();
        byte[] before = new byte[CurveKey.CoordinateSize],
            after = new byte[CurveKey.CoordinateSize];
        Assert.True(key.TryAgree(peer.Point, before));
        Assert.False(key.TryAgree([.. peer.Point[..^1], (byte)(peer.Point[^1] ^ 1)], after));
        Assert.Equal(new byte[CurveKey.CoordinateSize], after);
        Assert.True(key.TryAgree(peer.Point, after));
        Assert.Equal(before, after);
    }
}
