using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>Makes times equal that differ only by rounding, such as 60.1 + 0.2 and 60.3, as R's <c>aeqSurv</c> does.</summary>
internal static class TiedTimes
{
    /// <summary>The relative tolerance, which is R's: the square root of a double's precision. Two integers are never tied by it.</summary>
    public const double Tolerance = 1.5e-8;

    /// <summary>Replaces each of these descending times by the first that it is tied with. They are copied only if one changes.</summary>
    public static double[] OfExits(double[] times)
    {
        double[] tied = times;
        for (int row = 1; row < tied.Length; row++)
        {
            if (tied[row] != tied[row - 1] && Rounding.AreEqual(tied[row], tied[row - 1], Tolerance))
            {
                tied = tied == times ? [.. times] : tied;
                tied[row] = tied[row - 1];
            }
        }

        return tied;
    }

    /// <summary>Moves each entry to the exit that it is tied with, if any. It stays before its own row's exit.</summary>
    /// <param name="entries">The times of entry.</param>
    /// <param name="exits">The same rows' result of <see cref="OfExits"/>.</param>
    public static double[] OfEntries(double[] entries, double[] exits)
    {
        double[] ascending = [.. exits];
        Array.Reverse(ascending);
        double[] tied = [.. entries];
        for (int row = 0; row < tied.Length; row++)
        {
            int found = Rounding.Search(ascending, tied[row], Tolerance);
            if (found >= 0 && ascending[found] < exits[row])
            {
                tied[row] = ascending[found];
            }
        }

        return tied;
    }
}
