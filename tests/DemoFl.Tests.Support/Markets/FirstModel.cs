using System.Numerics;

namespace DemoFl.Market;

/// <summary>The start of training outside a sale, which always begins with zeros.</summary>
internal static class FirstModel
{
    public static SealedModel Of(PaillierKey key, params IEnumerable<double> weights)
    {
        var scaled = weights.Select(weight => (BigInteger)Math.Round(Math.ScaleB(weight, RegressionOrder.FirstBits)));
        return new SealedModel(0, [.. scaled.Select(weight => key.Public.Encrypt(weight))]);
    }
}
