namespace DemoFl.Market;

/// <summary>Dot products of encrypted weights with plaintext vectors: the core operation of trainers and validators. Thread-safe.</summary>
internal sealed class WeightSums
{
    private const int ExponentBits = 30,
        DigitBits = 5;

    /// <summary>Offset that makes all factors non-negative. Its contribution is subtracted from the result.</summary>
    private const int Shift = 1 << (ExponentBits - 1);

    private readonly Modulus _square;
    private readonly PowerTables _powers;
    private readonly Residue _shiftBack;

    public WeightSums(PaillierPublicKey key, SealedModel model)
    {
        _square = key.Square;
        _powers = new PowerTables(_square, model.Weights, ExponentBits, DigitBits);
        _shiftBack = _square.Enter(_square.Power(_square.Invert(key.Add(model.Weights)), Shift));
    }

    /// <summary>Encodes a coefficient in offset fixed point.</summary>
    /// <param name="value">The coefficient.</param>
    /// <param name="bits">Fractional bits.</param>
    public static uint Factor(double value, int bits) =>
        (uint)(Math.Clamp(Math.Round(Math.ScaleB(value, bits)), -Shift, Shift - 1) + Shift);

    /// <summary>Largest magnitude that a coefficient can have.</summary>
    public static double LargestFactor(int bits) => Math.ScaleB(1, ExponentBits - 1 - bits);

    /// <summary>
    /// The encrypted dot product. It is not re-randomised, so it leaks the factors to a party that has the input ciphertexts.
    /// </summary>
    public Residue Of(uint[] factors) => _square.Multiply(_powers.Multiply(factors), _shiftBack);
}
