using System.Numerics;

namespace DemoFl.Market;

/// <summary>Model weights encrypted under the buyer's key.</summary>
/// <param name="Steps">Number of completed steps.</param>
/// <param name="Weights">One ciphertext per column.</param>
internal sealed record SealedModel(int Steps, IReadOnlyList<BigInteger> Weights)
{
    /// <summary>A trainer's signature on its update, or the witness's on an aggregated model; null until it is signed.</summary>
    public ModelSignature? Origin { get; init; }

    /// <summary>Decrypts the weights with the buyer's key.</summary>
    /// <exception cref="ArgumentException">A ciphertext is out of range for the key.</exception>
    public double[] Open(PaillierKey key)
    {
        int bits = RegressionOrder.BitsAfter(Steps),
            told = Math.Min(bits, RegressionOrder.KnownBits);
        var truncated = Weights.Select(weight => key.Open(weight) >> (bits - told));
        return [.. truncated.Select(weight => Math.ScaleB((double)weight, -told))];
    }

    /// <summary>Sums all trainers' contributions to one step, giving the next model.</summary>
    /// <exception cref="ArgumentException">The answers do not belong together.</exception>
    public static SealedModel Add(PaillierPublicKey key, IReadOnlyList<SealedModel> answers)
    {
        if (answers.Count == 0 || !answers.All(IsLikeFirst))
        {
            throw new ArgumentException("Answers must be of one step and one length, and encrypted by this key.", nameof(answers));
        }

        var columns = Enumerable.Range(0, answers[0].Weights.Count);
        var sums = columns.Select(i => key.Add(answers.Select(a => a.Weights[i])));
        return answers[0] with { Weights = [.. sums] };

        bool IsLikeFirst(SealedModel answer) => answer.Fits(key, answers[0].Steps, answers[0].Weights.Count);
    }

    /// <summary>Adds the momentum term. Its coefficient is public, so the aggregator applies it.</summary>
    /// <param name="key">The buyer's public key.</param>
    /// <param name="last">The model that the trainers updated.</param>
    /// <param name="before">Its predecessor, or the same model at the first step.</param>
    /// <param name="momentum">The coefficient (<see cref="RegressionOrder.MomentumAfter"/>).</param>
    public SealedModel GoOn(PaillierPublicKey key, SealedModel last, SealedModel before, double momentum)
    {
        if (momentum == 0 || before.Steps == last.Steps)
        {
            return this;
        }

        var square = key.Square;
        int part = (int)Math.ScaleB(momentum, RegressionOrder.MomentumBits);
        BigInteger[] backwards = Inverses(square, before.Weights);
        return this with
        {
            Weights =
            [
                .. Weights
                    .AsParallel()
                    .AsOrdered()
                    .Select(
                        (weight, i) =>
                        {
                            // Rescale the earlier model, which has FactorBits fewer fractional bits.
                            var step = square.Multiply(
                                square.Enter(backwards[i]),
                                RegressionOrder.FactorBits,
                                [square.Enter(last.Weights[i])]
                            );

                            // Square and multiply: the exponent is public.
                            var power = square.Enter(BigInteger.One);
                            for (int bit = RegressionOrder.MomentumBits - 1; bit >= 0; bit--)
                            {
                                power = square.Multiply(power, squarings: 1, (part >> bit) % 2 == 1 ? [step] : []);
                            }

                            int shift = RegressionOrder.FactorBits - RegressionOrder.MomentumBits;
                            return square.Leave(square.Multiply(power, shift, [square.Enter(weight)]));
                        }
                    ),
            ],
        };
    }

    /// <summary>Whether it has this many steps and columns, and each weight is in the key's ciphertext range.</summary>
    internal bool Fits(PaillierPublicKey key, int steps, int columns) =>
        Steps == steps && Weights.Count == columns && Weights.All(key.IsSealed);

    /// <summary>Batch inversion with a single modular inverse (Montgomery 1987).</summary>
    private static BigInteger[] Inverses(Modulus modulus, IReadOnlyList<BigInteger> numbers)
    {
        var products = new BigInteger[numbers.Count + 1];
        products[0] = BigInteger.One;
        for (int i = 0; i < numbers.Count; i++)
        {
            products[i + 1] = products[i] * numbers[i] % modulus.Value;
        }

        var inverses = new BigInteger[numbers.Count];
        BigInteger rest = modulus.Invert(products[^1]);
        for (int i = numbers.Count - 1; i >= 0; i--)
        {
            inverses[i] = products[i] * rest % modulus.Value;
            rest = rest * numbers[i] % modulus.Value;
        }

        return inverses;
    }
}
