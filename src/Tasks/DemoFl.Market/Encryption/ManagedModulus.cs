using System.Numerics;

namespace DemoFl.Market;

internal sealed class ManagedModulus(BigInteger value) : Modulus(value)
{
    public override BigInteger Power(BigInteger number, BigInteger exponent) => BigInteger.ModPow(number, exponent, Value);

    public override BigInteger Invert(BigInteger number)
    {
        // Extended Euclidean algorithm. Invariant: rest = number * factor (mod Value).
        var rest = Value;
        var next = number % Value;
        var factor = BigInteger.Zero;
        var nextFactor = BigInteger.One;
        while (!next.IsZero)
        {
            var (quotient, remainder) = BigInteger.DivRem(rest, next);
            rest = next;
            next = remainder;
            (factor, nextFactor) = (nextFactor, factor - (quotient * nextFactor));
        }

        if (!rest.IsOne)
        {
            throw NoInverse();
        }

        return factor.Sign < 0 ? factor + Value : factor;
    }

    public override Residue Enter(BigInteger number) => new(number % Value);

    public override BigInteger Leave(Residue number) => number.Form;

    public override Residue Multiply(Residue number, int squarings, ReadOnlySpan<Residue> factors)
    {
        BigInteger product = number.Form;
        for (int i = 0; i < squarings; i++)
        {
            product = product * product % Value;
        }

        foreach (var factor in factors)
        {
            product = product * factor.Form % Value;
        }

        return new Residue(product);
    }
}
