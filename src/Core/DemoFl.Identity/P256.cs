using System.Globalization;
using System.Numerics;

namespace DemoFl.Identity;

/// <summary>
/// The curve P-256 (SP 800-186, 3.2.1.3), as far as public points are judged. Its order is prime, so a point on it is a point of the group: the platform multiplies every
/// point that it imports by the order besides, which takes fifty times as long as looking. Not for secrets: takes time that depends on the numbers.
/// </summary>
internal static class P256
{
    /// <summary>The size of a coordinate, in bytes.</summary>
    public const int CoordinateSize = 32;

    private static readonly BigInteger Prime = Number("FFFFFFFF00000001000000000000000000000000FFFFFFFFFFFFFFFFFFFFFFFF");
    private static readonly BigInteger B = Number("5AC635D8AA3A93E7B3EBBD55769886BC651D06B0CC53B0F63BCE3C3E27D2604B");

    /// <summary>Whether two coordinates, big-endian, are a point: both below p, and y² = x³ - 3x + b.</summary>
    public static bool HasPoint(ReadOnlySpan<byte> x, ReadOnlySpan<byte> y)
    {
        var (u, v) = (new BigInteger(x, isUnsigned: true, isBigEndian: true), new BigInteger(y, isUnsigned: true, isBigEndian: true));
        return u < Prime && v < Prime && (((v * v) - (((u * u) - 3) * u) - B) % Prime).IsZero;
    }

    private static BigInteger Number(string hex) => BigInteger.Parse($"0{hex}", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}
