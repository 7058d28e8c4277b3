using System.Collections;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The further weight vectors of a model with <see cref="WeightGroups"/>: each column's mean in a row's group.</summary>
internal sealed class GroupMeans
{
    /// <summary>Larger groups are taken together, which bounds the number of vectors.</summary>
    private const int LargestSize = 10;

    /// <summary>A sum below this share of its terms is the rounding error of zero, and would be a vector of pure noise.</summary>
    private const double Rounding = 1e-9;

    private readonly RowGroups _groups;

    /// <summary>The size under which each group is listed; 0 for one of unused rows.</summary>
    private readonly int[] _sizes;

    /// <param name="keys">The columns whose values together name a row's group.</param>
    /// <param name="used">The rows that the model uses.</param>
    /// <param name="bySize">See <see cref="WeightGroups.BySize"/>.</param>
    public GroupMeans(IEnumerable<Func<int, double>> keys, BitArray used, bool bySize)
    {
        var allRows = Enumerable.Range(0, used.Length);
        var keysAndUse = keys.Append(row => used[row] ? 1 : 0);
        var columns = keysAndUse.Select(key => allRows.Select(key).ToArray());
        _groups = RowGroups.By(used.Length, columns);
        _sizes = Array.ConvertAll(_groups.Rows, rows => used[rows[0]] ? Math.Min(rows.Length, bySize ? LargestSize : 1) : 0);
    }

    /// <summary>One vector for each size, which is zero in the groups of other sizes.</summary>
    public IEnumerable<(int Size, Func<int, double> MeanAt)> Of(Func<int, double> column)
    {
        double[] means = new double[_sizes.Length];
        for (int group = 0; group < means.Length; group++)
        {
            means[group] = _sizes[group] == 0 ? 0 : MeanOf(_groups.Rows[group], column);
        }

        return _sizes.Except([0]).Select(size => (size, VectorOf(size)));

        Func<int, double> VectorOf(int size) =>
            row =>
            {
                int group = _groups.IndexOf[row];
                return _sizes[group] == size ? means[group] : 0;
            };
    }

    private static double MeanOf(int[] rows, Func<int, double> column)
    {
        double[] values = [.. rows.Select(column)];
        double roundingError = Rounding * values.Sum(Math.Abs);
        return Math.Abs(values.Sum()) > roundingError ? values.Average() : 0;
    }
}
