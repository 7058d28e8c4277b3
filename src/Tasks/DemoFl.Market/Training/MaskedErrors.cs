using System.Numerics;

namespace DemoFl.Market;

/// <summary>A validator's residuals for one model, and the masks that hide them.</summary>
internal sealed class MaskedErrors
{
    private readonly PaillierPublicKey _key;
    private readonly BigInteger[] _masks;

    internal MaskedErrors(PaillierPublicKey key, IReadOnlyList<BigInteger> values, BigInteger[] masks)
    {
        _key = key;
        Values = values;
        _masks = masks;
    }

    /// <summary>Ciphertexts of residual plus mask, for the buyer to decrypt.</summary>
    public IReadOnlyList<BigInteger> Values { get; }

    /// <summary>
    /// The encrypted correction term, the sum of m² - 2dm. With d = e + m, adding it to the sum of d² gives the sum of e².
    /// </summary>
    /// <param name="opened">The masked residuals d, with the low bits dropped, re-encrypted.</param>
    public BigInteger Complete(IReadOnlyList<BigInteger> opened)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(opened.Count, _masks.Length);
        BigInteger product = _key.Square.Invert(_key.Together(opened, [.. _masks.Select(m => 2 * m)]));
        return _key.Add([product, _key.Encrypt(_masks.Aggregate(BigInteger.Zero, (sum, m) => sum + (m * m)))]);
    }
}
