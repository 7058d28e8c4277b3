namespace DemoFl.Simulation;

/// <summary>The result of a party's training, before it is encoded.</summary>
/// <param name="Delta">W_i - W_t.</param>
/// <param name="Count">The party's number of examples.</param>
/// <param name="HasValidationData">Stands for all of a party's metrics.</param>
internal sealed record LocalUpdate(float[] Delta, int Count, bool HasValidationData)
{
    public static readonly Range[] Tensors = [0..FirstLength, FirstLength..Ring.Dimension];

    /// <summary>The second tensor, for jobs that send it in 64 bits.</summary>
    public static readonly WideTensors Wide = new(new([1]), Variances);

    /// <summary>
    /// W_t. The second tensor holds variances, two of which every party lowers to zero. They are a few units large in 32 and in 64 bits,
    /// so rounding down would make them negative.
    /// </summary>
    public static readonly float[] Before = [0, 0, 0, 0, 0, 1e-5f, 1e-14f, 0];

    public const int FirstLength = 5;
    public const int Variances = Ring.Dimension - FirstLength;
    private const float Surge = 1 << 14;

    private static readonly float[] Scales = [1e-3f, 10];

    /// <summary>The same model gives the same update. That is the worst case for privacy: sums of two rounds can be subtracted.</summary>
    public static LocalUpdate Of(Scenario scenario, Resident party, Hash256 model)
    {
        var plan = scenario.Exact!;
        var shared = Randomness.For(scenario.Seed, $"surge {model}");
        var own = Randomness.For(scenario.Seed, $"{party.Name} trains {model}");
        float[] scales = [.. Scales];
        if (plan.SurgeOdds > 0 && shared.OneIn(plan.SurgeOdds) && shared.Below(scenario.Nodes) == party.Index)
        {
            scales[shared.Below(scales.Length)] *= Surge;
        }

        var delta = new float[Ring.Dimension];
        for (int i = 0; i < delta.Length; i++)
        {
            float drawn = scales[TensorOf(i)] * own.Between(-1000, 1000) / 1000;
            delta[i] = Change(i, drawn);
        }

        int examples = Randomness.For(scenario.Seed, $"{party.Name} examples").Between(1, 5000);
        return new LocalUpdate(delta, examples, plan.HasValidationData(party));

        static float Change(int parameter, float drawn)
        {
            if (Before[parameter] > 0)
            {
                return -Before[parameter];
            }

            return IsVariance(parameter) ? Math.Abs(drawn) : drawn;
        }
    }

    /// <summary>W_i, without rounding error.</summary>
    public float[] After => [.. Before.Zip(Delta, (value, change) => value + change)];

    public static bool IsVariance(int parameter) => TensorOf(parameter) == 1;

    /// <summary>Whether the round sends the parameter in a 64-bit lane.</summary>
    public static bool IsWide(RoundSpec spec, int parameter) => spec.Details!.Wide.Indices.Contains(TensorOf(parameter));

    /// <summary>The largest weighted change of a parameter that a round can encode.</summary>
    public static double Limit(RoundSpec spec, int parameter) => Math.ScaleB(1, spec.Details!.Limits[TensorOf(parameter)]);

    /// <summary>The value of one fixed-point unit: a limit maps to (2^(k-1) - 1) / n units.</summary>
    public static double Step(RoundSpec spec, int parameter) =>
        Limit(spec, parameter) / ((long.MaxValue >> (IsWide(spec, parameter) ? 0 : 64 - spec.RingBits)) / spec.Participants.Length);

    public double Weighted(int parameter) => Count * (double)Delta[parameter];

    /// <summary>The largest dither, weighted: half the float32 step from the trained value towards zero.</summary>
    public double WeightedDither(int parameter) =>
        Math.Abs(After[parameter]) is > 0 and var size ? Count * ((double)size - MathF.BitDecrement(size)) / 2 : 0;

    /// <summary>Computed without the product's encoder, which it checks.</summary>
    public bool Exceeds(RoundSpec spec)
    {
        var parameters = Enumerable.Range(0, Ring.Dimension);
        return parameters.Any(i => Math.Abs(Weighted(i)) > Limit(spec, i));
    }

    private static int TensorOf(int parameter) => parameter < FirstLength ? 0 : 1;
}
