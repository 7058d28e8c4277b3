namespace DemoFl.Measurements.Bench;

/// <summary>On which side of a budget a ratio must be.</summary>
internal enum Bound
{
    /// <summary>More is better: rates.</summary>
    AtLeast,

    /// <summary>Less is better: costs.</summary>
    AtMost,
}

/// <summary>The bound of a ratio of ours to the reference.</summary>
internal readonly record struct Budget(Bound Bound, double Ratio)
{
    public static Budget AtLeast(double ratio) => new(Bound.AtLeast, ratio);

    public static Budget AtMost(double ratio) => new(Bound.AtMost, ratio);

    /// <summary>Whether a ratio is within the budget, inclusive.</summary>
    public bool Allows(double ratio) => Bound == Bound.AtLeast ? ratio >= Ratio : ratio <= Ratio;
}
