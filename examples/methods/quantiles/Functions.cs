using DemoFl.Sdk;

namespace Quantiles;

/// <summary>All that runs at a site. The job's key <c>complete</c> has already removed the rows with missing values.</summary>
internal static class Functions
{
    public static SiteFunctions All { get; } = new SiteFunctions().Summed("count_at_most", CountAtMost).Summed("moments", Moments);

    /// <summary>For each pair of a column and a threshold, the number of rows that do not exceed it.</summary>
    private static NamedValues CountAtMost(SiteTable table, NamedValues arguments)
    {
        int Count(string column, double threshold) => table.Numbers(column).Count(value => value <= threshold);
        var counts = arguments.Get<string[]>("columns").Zip(arguments.Get<double[]>("thresholds"), Count);
        return new() { ["counts"] = counts.ToArray() };
    }

    /// <summary>The number of rows, and the sums and cross-products of the columns' differences from a centre.</summary>
    private static NamedValues Moments(SiteTable table, NamedValues arguments)
    {
        double[] Centred(string column, double centre) => Array.ConvertAll(table.Numbers(column), value => value - centre);
        string[] columns = arguments.Get<string[]>("columns");
        double[][] x = [.. columns.Zip(arguments.Get<double[]>("centre"), Centred)];
        var products = new double[x.Length, x.Length];
        for (int i = 0; i < x.Length; i++)
        {
            for (int j = 0; j < x.Length; j++)
            {
                products[i, j] = x[i].Zip(x[j], (a, b) => a * b).Sum();
            }
        }

        return new()
        {
            ["rows"] = table.Rows,
            ["sums"] = Array.ConvertAll(x, values => values.Sum()),
            ["products"] = products,
        };
    }
}
