using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// Simultaneous multi-exponentiation with fixed windows (Straus 1964), in which all bases share their squarings. The operation count is
/// independent of the exponents.
/// </summary>
internal sealed class PowerTables
{
    private readonly Modulus _modulus;
    private readonly int _exponentBits,
        _digitBits;
    private readonly Residue _one;
    private readonly Residue[][] _powers;

    /// <param name="modulus">The modulus.</param>
    /// <param name="numbers">The bases.</param>
    /// <param name="exponentBits">Maximum exponent length, a multiple of the window width.</param>
    /// <param name="digitBits">Window width in bits.</param>
    public PowerTables(Modulus modulus, IEnumerable<BigInteger> numbers, int exponentBits, int digitBits)
    {
        _modulus = modulus;
        _exponentBits = exponentBits;
        _digitBits = digitBits;
        _one = modulus.Enter(BigInteger.One);
        _powers = [.. numbers.Select(n => PowersOf(modulus.Enter(n)))];
    }

    /// <summary>Number of bases.</summary>
    public int Count => _powers.Length;

    /// <summary>The product of all bases, each raised to its exponent.</summary>
    public Residue Multiply(ReadOnlySpan<uint> exponents)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(exponents.Length, Count);
        Residue product = _one;
        var factors = new Residue[Count];
        for (int shift = _exponentBits - _digitBits; shift >= 0; shift -= _digitBits)
        {
            for (int i = 0; i < factors.Length; i++)
            {
                factors[i] = _powers[i][(exponents[i] >> shift) & ((1u << _digitBits) - 1)];
            }

            product = _modulus.Multiply(product, shift == _exponentBits - _digitBits ? 0 : _digitBits, factors);
        }

        return product;
    }

    private Residue[] PowersOf(Residue number)
    {
        var powers = new Residue[1 << _digitBits];
        powers[0] = _one;
        for (int i = 1; i < powers.Length; i++)
        {
            powers[i] = _modulus.Multiply(powers[i - 1], number);
        }

        return powers;
    }
}
