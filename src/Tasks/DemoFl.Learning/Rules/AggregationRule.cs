using System.Collections.Immutable;
using System.Globalization;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// An aggregation rule for the vectors of parties, some of which may be Byzantine. Results are bit-identical on any processor.
/// </summary>
/// <param name="Kind">The rule.</param>
/// <param name="Number">
/// The rule's parameter: the number of vectors to select (<see cref="RuleKind.Nearest"/>) or of Byzantine vectors to tolerate; 0 if there
/// is none.
/// </param>
internal sealed record AggregationRule(RuleKind Kind, int Number) : IUpdateRule
{
    private static readonly (RuleKind Kind, string Name, bool HasNumber)[] Names =
    [
        (RuleKind.Nearest, "nearest", true),
        (RuleKind.Mean, "mean", false),
        (RuleKind.Median, "median", false),
        (RuleKind.GeometricMedian, "geometric-median", false),
        (RuleKind.TrimmedMean, "trimmed-mean", true),
        (RuleKind.Krum, "krum", true),
        (RuleKind.MultiKrum, "multi-krum", true),
        (RuleKind.CentredClipping, "centred-clipping", false),
    ];

    /// <summary>The accepted rule specifications, for help and error messages.</summary>
    public static string Range =>
        "mean, median, trimmed-mean:BYZANTINE, geometric-median, centred-clipping, krum:BYZANTINE, multi-krum:BYZANTINE, nearest, nearest:COUNT";

    /// <summary>An unanchored regular expression for rule specifications, for editors.</summary>
    public static string Pattern =>
        "nearest(:[1-9][0-9]{0,3})?|mean|median|geometric-median|centred-clipping|(trimmed-mean|krum|multi-krum):[1-9][0-9]{0,3}";

    /// <summary>Parses a rule specification; null if it is invalid.</summary>
    public static AggregationRule? Parse(string text)
    {
        string[] parts = text.Split(':', 2);
        var (kind, name, hasNumber) = Array.Find(Names, n => n.Name == parts[0]);
        if (name is null)
        {
            return null;
        }

        if (parts.Length == 1)
        {
            bool needsNumber = hasNumber && kind != RuleKind.Nearest;
            return needsNumber ? null : new AggregationRule(kind, 0);
        }

        bool isCanonical = parts[1] is [>= '1' and <= '9', ..] and { Length: <= 4 };
        if (hasNumber && isCanonical && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out int number))
        {
            return new AggregationRule(kind, number);
        }

        return null;
    }

    /// <summary>The specification in the format of <see cref="Parse"/>.</summary>
    public override string ToString()
    {
        string name = Array.Find(Names, n => n.Kind == Kind).Name;
        return Number == 0 ? name : string.Create(CultureInfo.InvariantCulture, $"{name}:{Number}");
    }

    /// <summary>The minimum number of parties that the rule needs.</summary>
    public int LeastHolders =>
        Kind switch
        {
            RuleKind.Nearest => Number,
            RuleKind.TrimmedMean => (2 * Number) + 1,
            RuleKind.Krum or RuleKind.MultiKrum => (2 * Number) + 3,
            _ => 1,
        };

    RuleOutcome IUpdateRule.Of(ImmutableArray<long>[] updates, TrainingState state, RoundSpec round) => Of(updates);

    /// <summary>Aggregates the vectors.</summary>
    /// <param name="vectors">One or more vectors of equal length, with magnitudes of at most 2^48.</param>
    public RuleOutcome Of(ImmutableArray<long>[] vectors)
    {
        int count = vectors.Length;
        return Kind switch
        {
            RuleKind.Mean => RuleOutcome.SumOf(vectors, [.. Enumerable.Range(0, count)]),
            RuleKind.Nearest => RuleOutcome.SumOf(
                vectors,
                NearestDirections.Choose(vectors, Math.Min(count, Number > 0 ? Number : (count / 2) + 1))
            ),
            RuleKind.Krum => RuleOutcome.SumOf(vectors, KrumSelection.Choose(vectors, Number, 1)),
            RuleKind.MultiKrum => RuleOutcome.SumOf(vectors, KrumSelection.Choose(vectors, Number, Math.Max(1, count - Number))),
            RuleKind.GeometricMedian => ReweightedMean.GeometricMedianOf(vectors),
            RuleKind.CentredClipping => ReweightedMean.ClippedCentreOf(vectors),
            RuleKind.TrimmedMean => CoordinateWiseRules.Of(vectors, Math.Min(Number, (count - 1) / 2)),
            _ => CoordinateWiseRules.Of(vectors, (count - 1) / 2),
        };
    }
}

/// <summary>Aggregation rules for vectors that may be poisoned.</summary>
internal enum RuleKind
{
    /// <summary>l-nearest aggregation: the mean of the vectors best aligned with the sum of all directions (Chen et al. 2018).</summary>
    Nearest,

    /// <summary>The plain mean. Not robust: one poisoned vector can move it arbitrarily.</summary>
    Mean,

    /// <summary>The coordinate-wise median.</summary>
    Median,

    /// <summary>The point that minimises the sum of distances to all vectors (Pillutla, Kakade, Harchaoui 2019).</summary>
    GeometricMedian,

    /// <summary>The coordinate-wise mean without the f largest and f smallest values, for f Byzantine parties (Yin et al. 2018).</summary>
    TrimmedMean,

    /// <summary>The one vector that is nearest to its neighbours (Blanchard et al. 2017).</summary>
    Krum,

    /// <summary>The mean of the n - f vectors with the best Krum scores.</summary>
    MultiKrum,

    /// <summary>Iterative centred clipping, with the median distance as the radius (Karimireddy, He, Jaggi 2021).</summary>
    CentredClipping,
}
