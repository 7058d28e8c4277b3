using System.Numerics;

namespace DemoFl.Market;

/// <summary>The buyer in encrypted linear regression, who alone can decrypt the model.</summary>
internal sealed class RegressionBuyer(PaillierKey key, RegressionOrder order)
{
    /// <summary>Encrypts the initial weights.</summary>
    /// <exception cref="ArgumentException">The training parameters are infeasible.</exception>
    public SealedModel Start(ReadOnlySpan<double> weights)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(weights.Length, order.Columns);
        double largest = 0;
        var numbers = new BigInteger[weights.Length];
        for (int i = 0; i < weights.Length; i++)
        {
            largest = Math.Max(largest, Math.Abs(weights[i]));
            numbers[i] = key.Public.Encrypt((BigInteger)Math.Round(Math.ScaleB(weights[i], RegressionOrder.FirstBits)));
        }

        order.Check(key.Public, largest);
        return new SealedModel(0, numbers);
    }

    /// <summary>Decrypts a model's weights.</summary>
    /// <exception cref="ArgumentException">A ciphertext is out of range for this buyer's key.</exception>
    public double[] Open(SealedModel model)
    {
        ArgumentNullException.ThrowIfNull(model);
        int bits = RegressionOrder.BitsAfter(model.Steps),
            told = Math.Min(bits, RegressionOrder.KnownBits);
        var truncated = model.Weights.Select(weight => key.Open(weight) >> (bits - told));
        return [.. truncated.Select(weight => Math.ScaleB((double)weight, -told))];
    }
}
