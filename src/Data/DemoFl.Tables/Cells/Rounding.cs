using System.Runtime.CompilerServices;

namespace DemoFl.Tables;

/// <summary>Comparisons that allow for the rounding of decimal numbers: a unit conversion turns 0.3 into 0.30000000000000004.</summary>
internal static class Rounding
{
    /// <summary>The relative error of a few operations on doubles.</summary>
    private const double FewOperations = 1e-15;

    /// <summary>Whether two numbers differ by rounding at most. Integers are exact.</summary>
    /// <remarks>The quartile search calls it for every row, and takes three times as long without inlining.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool AreEqual(double x, double y, double tolerance = FewOperations)
    {
        if (x == y)
        {
            return true;
        }

        bool isClose = Math.Abs(x - y) <= tolerance * Math.Abs(x);
        return isClose && double.IsFinite(x) && !(double.IsInteger(x) && double.IsInteger(y));
    }

    /// <summary>A binary search in ascending edges that also finds an edge which the value misses by rounding.</summary>
    /// <returns>The edge's index, or else the complement of the index of the next larger one.</returns>
    public static int Search(ReadOnlySpan<double> edges, double value, double tolerance = FewOperations)
    {
        int found = edges.BinarySearch(value),
            above = ~found;
        if (found >= 0)
        {
            return found;
        }

        if (above < edges.Length && AreEqual(value, edges[above], tolerance))
        {
            return above;
        }

        if (above > 0 && AreEqual(value, edges[above - 1], tolerance))
        {
            return above - 1;
        }

        return found;
    }

    /// <summary>Whether float32, in which models compute, has fewer than 16 values per standard deviation around a centre.</summary>
    public static bool ExceedsFloat(double center, double deviation) =>
        16.0 * (MathF.BitIncrement((float)Math.Abs(center)) - (float)Math.Abs(center)) > deviation;
}
