using System.Collections.Immutable;
using System.Globalization;
using DemoFl.Learning;

namespace DemoFl.Jobs;

/// <summary>Class weights in job file syntax: <c>1/2.5</c> or <c>equal</c>.</summary>
internal static class ClassWeightText
{
    public const string Pattern = "^(equal|[0-9.]+(/[0-9.]+)+)$";

    private const string Equal = "equal";

    /// <summary>Parses the weights (empty for <c>equal</c>) and their canonical text; null if invalid.</summary>
    public static (ImmutableArray<float> Value, string Canonical)? Parse(string text)
    {
        if (text == Equal)
        {
            return ([], text);
        }

        float[] weights =
        [
            .. text.Split('/')
                .Select(w =>
                    float.TryParse(w, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out float weight) ? weight : -1
                ),
        ];
        if (weights.Length < 2 || !weights.All(weight => weight is >= 0 and <= Objective.MaxClassWeight))
        {
            return null;
        }

        string canonical = string.Join('/', weights.Select(weight => weight.ToString(CultureInfo.InvariantCulture)));
        return ([.. weights], canonical);
    }
}
