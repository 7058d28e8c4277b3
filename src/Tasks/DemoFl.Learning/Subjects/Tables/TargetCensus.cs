using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Counts the persons of each class over all parties before a model is made, so that a site with few of them knows whether the others
/// hide them. A numeric target has two classes: zero, and any other value.
/// </summary>
internal static class TargetCensus
{
    /// <summary>The class of the numbers other than zero.</summary>
    public const int NonZero = 1;

    /// <summary>The parties learn each total rounded down to a multiple of this, and so no small count.</summary>
    private const int Step = SmallestCount.Usual;

    /// <summary>The answer length in 64-bit words.</summary>
    public static int LengthOf(Objective objective) => objective.IsRegression ? 2 : objective.Outputs;

    /// <summary>One party's persons in each class.</summary>
    public static long[] Count(Objective objective, float[] targets, Persons? persons)
    {
        long[] counts = new long[LengthOf(objective)];
        HashSet<(int Class, int Person)> counted = [];
        foreach (var (row, target) in targets.Index())
        {
            int cell = objective.IsRegression ? Math.Abs(Math.Sign(target)) : (int)target;
            if (persons is null || counted.Add((cell, persons[row])))
            {
                counts[cell]++;
            }
        }

        return counts;
    }

    public static float[] TargetsOf(Dataset rows) => [.. Enumerable.Range(0, rows.Count).Select(rows.TargetOf)];

    /// <summary>The totals for the parties.</summary>
    public static ValueList<int> Rounded(long[] sums)
    {
        var totals = sums.Select(sum => (int)Math.Clamp(sum, 0, int.MaxValue));
        return new(totals.Select(total => total / Step * Step));
    }
}
