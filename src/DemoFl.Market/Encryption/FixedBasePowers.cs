using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// Powers of one number by a comb (Lim and Lee 1994). An exponent's bits stand in rows; a table has all products of the powers that begin twelve of them, so that one multiplication takes a bit of each.
/// Every exponent takes as many multiplications. Thread-safe.
/// </summary>
internal sealed class FixedBasePowers
{
    /// <summary>Together 25 MB for a key of 3,072 bits.</summary>
    private const int Tables = 8, RowsOfTable = 12;

    private readonly Modulus _modulus;
    private readonly int _columns;
    private readonly Residue[][] _products = new Residue[Tables][];

    /// <param name="modulus">What is reckoned by.</param>
    /// <param name="number">The number.</param>
    /// <param name="exponentBits">How long exponents are at least.</param>
    public FixedBasePowers(Modulus modulus, BigInteger number, int exponentBits)
    {
        (_modulus, _columns) = (modulus, (exponentBits + (Tables * RowsOfTable) - 1) / (Tables * RowsOfTable));
        var power = modulus.Enter(number);
        for (int table = 0; table < Tables; table++)
        {
            var products = _products[table] = new Residue[1 << RowsOfTable];
            products[0] = modulus.Enter(BigInteger.One);
            for (int row = 0; row < RowsOfTable; row++, power = modulus.Multiply(power, _columns, []))
            {
                for (int others = 0; others < 1 << row; others++)
                {
                    products[(1 << row) + others] = modulus.Multiply(products[others], power);
                }
            }
        }
    }

    /// <summary>How long an exponent is.</summary>
    public int ExponentBytes => Tables * RowsOfTable * _columns / 8;

    /// <summary>The number to the power of an exponent.</summary>
    /// <param name="exponent">Of <see cref="ExponentBytes"/>, the lowest first.</param>
    public Residue Of(ReadOnlySpan<byte> exponent)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(exponent.Length, ExponentBytes);
        var (power, factors) = (_products[0][0], new Residue[Tables]);
        for (int column = _columns - 1; column >= 0; column--)
        {
            for (int table = 0; table < Tables; table++)
            {
                int rows = 0;
                for (int row = 0; row < RowsOfTable; row++)
                {
                    int bit = (((table * RowsOfTable) + row) * _columns) + column;
                    rows |= ((exponent[bit / 8] >> (bit % 8)) & 1) << row;
                }

                factors[table] = _products[table][rows];
            }

            power = _modulus.Multiply(power, squarings: 1, factors);
        }

        return power;
    }
}
