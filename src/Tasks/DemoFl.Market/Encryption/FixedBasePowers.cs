using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// Fixed-base comb exponentiation (Lim and Lee 1994). Exponent bits are arranged in rows. Each table holds all products of the base powers
/// of its rows, so one multiplication handles one bit of each. The multiplication count is independent of the exponent. Thread-safe.
/// </summary>
internal sealed class FixedBasePowers
{
    private const int Tables = 8;

    private readonly Modulus _modulus;
    private readonly int _rows,
        _columns;
    private readonly Residue[][] _products = new Residue[Tables][];

    /// <param name="modulus">The modulus.</param>
    /// <param name="number">The base.</param>
    /// <param name="exponentBits">Minimum exponent length in bits.</param>
    /// <param name="rows">Rows per table. Each doubles the tables' size and set-up time; twelve take 25 MB for a 3,072-bit key.</param>
    public FixedBasePowers(Modulus modulus, BigInteger number, int exponentBits, int rows = 12)
    {
        _rows = rows;
        _modulus = modulus;
        _columns = (exponentBits + (Tables * _rows) - 1) / (Tables * _rows);
        var power = modulus.Enter(number);
        for (int table = 0; table < Tables; table++)
        {
            var products = new Residue[1 << _rows];
            _products[table] = products;
            products[0] = modulus.Enter(BigInteger.One);
            for (int row = 0; row < _rows; row++, power = modulus.Multiply(power, _columns, []))
            {
                for (int others = 0; others < 1 << row; others++)
                {
                    products[(1 << row) + others] = modulus.Multiply(products[others], power);
                }
            }
        }
    }

    /// <summary>Exponent length in bytes.</summary>
    public int ExponentBytes => Tables * _rows * _columns / 8;

    /// <summary>Raises the base to an exponent.</summary>
    /// <param name="exponent"><see cref="ExponentBytes"/> bytes, little-endian.</param>
    public Residue Of(ReadOnlySpan<byte> exponent)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(exponent.Length, ExponentBytes);
        var power = _products[0][0];
        var factors = new Residue[Tables];
        for (int column = _columns - 1; column >= 0; column--)
        {
            for (int table = 0; table < Tables; table++)
            {
                int rows = 0;
                for (int row = 0; row < _rows; row++)
                {
                    int bit = (((table * _rows) + row) * _columns) + column;
                    rows |= ((exponent[bit / 8] >> (bit % 8)) & 1) << row;
                }

                factors[table] = _products[table][rows];
            }

            power = _modulus.Multiply(power, squarings: 1, factors);
        }

        return power;
    }
}
