namespace DemoFl.Protocol;

/// <summary>A named metric as a ratio whose two parts add up over parties: a pooled Dice score is 2 TP over 2 TP + FP + FN.</summary>
/// <param name="Name">The name in the job's <c>metrics</c>.</param>
/// <param name="Sum">The numerator.</param>
/// <param name="Count">The denominator, at least 0.</param>
internal sealed record MetricSum(string Name, double Sum, double Count)
{
    private const int MaxNameLength = 32;

    /// <summary>The ratio; NaN if nothing was measured.</summary>
    public double Value => Count > 0 ? Sum / Count : double.NaN;

    /// <summary>Whether a name has up to 32 letters, digits and <c>_.-</c>, begins with a letter, and is not a built-in metric.</summary>
    public static bool IsValidName(string name)
    {
        if (name is not { Length: > 0 and <= MaxNameLength } || name is "loss" or "accuracy")
        {
            return false;
        }

        return char.IsAsciiLetter(name[0]) && name.All(IsAllowed);

        static bool IsAllowed(char c) => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-';
    }
}
