namespace DemoFl.Learning;

/// <summary>
/// Evaluation metrics as additive integers: the sum of several parties' tallies gives exactly the metrics of their pooled examples.
/// <see cref="ClassTally"/> is for classification, <see cref="NumberTally"/> for regression. Created by <see cref="Evaluator.Tally"/>;
/// immutable and thread-safe.
/// </summary>
internal abstract class MeasureTally
{
    /// <summary>Sums of fractions (log losses, probabilities, squares) are kept in units of 2^-24.</summary>
    public const int FractionBits = 24;

    private protected const int CountAt = 0;
    private protected const double One = 1 << FractionBits;

    private protected MeasureTally(long[] integers) => Integers = integers;

    /// <summary>The number of examples.</summary>
    public long Count => Integers[CountAt];

    private protected long[] Integers { get; }

    /// <summary>The number of integers in a tally.</summary>
    /// <param name="classes">The number of classes, 2 to <see cref="ClassTally.MaxClasses"/>; 1 in regression.</param>
    /// <exception cref="ArgumentException">The number of classes is out of range.</exception>
    public static int LengthFor(int classes) => classes == 1 ? NumberTally.Length : ClassTally.LengthOf(classes);

    /// <summary>Restores a tally from its integers, or from the element-wise sum of several tallies.</summary>
    /// <param name="classes">As for <see cref="LengthFor"/>.</param>
    /// <param name="integers">The output of <see cref="ToIntegers"/>; zeros for no examples.</param>
    /// <param name="unit">In regression, the unit with which the examples were counted.</param>
    /// <exception cref="ArgumentException">The integers are not a consistent tally.</exception>
    public static MeasureTally FromIntegers(int classes, ReadOnlySpan<long> integers, double unit = 1)
    {
        if (integers.Length != LengthFor(classes))
            throw new ArgumentException(
                $"A tally for {classes} classes has {LengthFor(classes)} integers, not {integers.Length}.",
                nameof(integers)
            );
        MeasureTally tally = classes == 1 ? new NumberTally(unit, integers.ToArray()) : new ClassTally(classes, integers.ToArray());
        return tally.IsPossible() ? tally : throw new ArgumentException("The tally's integers are inconsistent.", nameof(integers));
    }

    /// <summary>Counts examples.</summary>
    /// <param name="classes">As for <see cref="LengthFor"/>.</param>
    /// <param name="examples">Each example's prediction (logits, or the regression value) and target.</param>
    /// <param name="unit">In regression, the unit in which they are counted.</param>
    /// <exception cref="ArgumentException">A target is beyond <see cref="NumberTally.MaxUnits"/>.</exception>
    public static MeasureTally Of(int classes, IEnumerable<(ReadOnlyMemory<float> Prediction, float Target)> examples, double unit = 1)
    {
        var tally = FromIntegers(classes, new long[LengthFor(classes)], unit);
        foreach (var (prediction, target) in examples)
        {
            tally.Take(prediction.Span, target);
        }

        return tally;
    }

    /// <summary>The integers for element-wise aggregation. A tally of few examples discloses much about each of them.</summary>
    public long[] ToIntegers() => [.. Integers];

    /// <summary>Merges two tallies.</summary>
    /// <exception cref="ArgumentException">The tallies differ in classes or unit.</exception>
    /// <exception cref="OverflowException">A sum is beyond 64 bits.</exception>
    public MeasureTally Add(MeasureTally other)
    {
        if (!IsLike(other))
            throw new ArgumentException("The two tallies count different things: their classes or units are not the same.", nameof(other));
        var sums = new long[Integers.Length];
        for (var i = 0; i < sums.Length; i++)
            sums[i] = checked(Integers[i] + other.Integers[i]);
        return With(sums);
    }

    /// <summary>Adds one example. Not thread-safe: call only while building the tally, before it is shared.</summary>
    /// <param name="prediction">The logits, or the regression value.</param>
    /// <param name="target">The target, as returned by <see cref="Dataset.TargetOf"/>.</param>
    internal abstract void Take(ReadOnlySpan<float> prediction, float target);

    private protected abstract bool IsLike(MeasureTally other);

    private protected abstract bool IsPossible();

    private protected abstract MeasureTally With(long[] integers);

    private protected void AddFraction(int index, double value) =>
        Integers[index] = checked(Integers[index] + (long)Math.Round(value * One));
}
