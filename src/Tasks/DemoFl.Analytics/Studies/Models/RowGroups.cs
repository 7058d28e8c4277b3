using System.Runtime.CompilerServices;
using DemoFl.Analytics.Disclosure;

namespace DemoFl.Analytics.Studies;

/// <summary>A site's rows, divided into groups.</summary>
/// <param name="IndexOf">Each row's group.</param>
/// <param name="Rows">Each group's rows, ascending.</param>
internal sealed record RowGroups(int[] IndexOf, int[][] Rows)
{
    /// <summary>One group for each combination of the columns' values.</summary>
    public static RowGroups By(int rows, IEnumerable<double[]> columns)
    {
        int[] all = [.. Enumerable.Range(0, rows)];
        var whole = new RowGroups(new int[rows], rows == 0 ? [] : [all]);

        // Renumbering both keeps the keys small.
        return columns.Aggregate(whole, (groups, column) => By([.. groups.IndexOf.Zip(By(column).IndexOf, KeyOf)]));

        double KeyOf(int group, int other) => ((double)group * rows) + other;
    }

    public static RowGroups By(double[] keys)
    {
        var groups = new OrderedDictionary<double, List<int>>();
        int[] indices = new int[keys.Length];
        for (int row = 0; row < keys.Length; row++)
        {
            if (!groups.TryGetValue(keys[row], out var rows, out indices[row]))
            {
                rows = [];
                groups.TryAdd(keys[row], rows, out indices[row]);
            }

            rows.Add(row);
        }

        return new RowGroups(indices, [.. groups.Values.Select(rows => rows.ToArray())]);
    }

    /// <summary>Whether a column has two values in a group's rows.</summary>
    public static bool Varies(Func<int, double> column, int[] rows)
    {
        double first = column(rows[0]);
        return Array.Exists(rows, row => column(row) != first);
    }

    /// <summary>Merges the groups that have rows in the same one of other groups, by union-find.</summary>
    public RowGroups JoinedBy(RowGroups others)
    {
        int[] parents = [.. Enumerable.Range(0, Rows.Length)];
        foreach (int[] rows in others.Rows)
        {
            int root = RootOf(IndexOf[rows[0]]);
            Array.ForEach(rows, row => parents[RootOf(IndexOf[row])] = root);
        }

        return By(Array.ConvertAll(IndexOf, group => (double)RootOf(group)));

        int RootOf(int group)
        {
            while (parents[group] != group)
            {
                parents[group] = parents[parents[group]];
                group = parents[group];
            }

            return group;
        }
    }

    /// <summary>Columns less their weighted means in each group. One that is constant in a group becomes exactly 0 there.</summary>
    public DesignColumn[] Centred(DesignColumn[] columns, double[] weights)
    {
        double[] totals = TotalsOf(DesignColumn.Of(weights), weights: null);
        var centred = new DesignColumn[columns.Length];
        bool isParallel = IndexOf.Length > RowSegments.Length && Array.TrueForAll(columns, column => column.IsThreadSafe);
        RowSegments.Share(columns.Length, isParallel, i =>
        {
            double[] firsts = Array.ConvertAll(Rows, rows => columns[i][rows[0]]);
            double[] means = TotalsOf(columns[i].Less(firsts, IndexOf), weights);
            for (int group = 0; group < means.Length; group++)
            {
                means[group] = firsts[group] + (totals[group] > 0 ? means[group] / totals[group] : 0);
            }

            centred[i] = columns[i].Less(means, IndexOf);
        });
        return centred;
    }

    /// <summary>A column's sum in each group, with weights if any are given.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double[] TotalsOf(DesignColumn column, double[]? weights)
    {
        double[] totals = new double[Rows.Length];
        double[] block = new double[RowMatrix.Block];
        for (int first = 0; first < IndexOf.Length; first += block.Length)
        {
            var terms = block.AsSpan(0, Math.Min(block.Length, IndexOf.Length - first));
            column.CopyTo(first, terms);
            if (weights is not null)
            {
                ColumnMath.Multiply(terms, weights.AsSpan(first), terms);
            }

            if (totals.Length == 1)
            {
                totals[0] += ColumnMath.Sum(terms);
                continue;
            }

            for (int i = 0; i < terms.Length; i++)
            {
                totals[IndexOf[first + i]] += terms[i];
            }
        }

        return totals;
    }
}

/// <summary>
/// Adds the scores of each cluster's rows, for errors that allow for their correlation (Liang and Zeger, Biometrika 73, 1986).
/// </summary>
/// <param name="clusters">Each row's cluster.</param>
/// <param name="persons">The rows by person; null if each row is a different person.</param>
internal sealed class ClusterScores(double[] clusters, PersonRows? persons)
{
    /// <summary>The sum of the residuals, then of the scores.</summary>
    private readonly Dictionary<double, double[]> _sums = [];

    public void Add(int row, double residual, ReadOnlySpan<double> x)
    {
        if (!_sums.TryGetValue(clusters[row], out double[]? sum))
        {
            sum = new double[1 + x.Length];
            _sums[clusters[row]] = sum;
        }

        sum[0] += residual;
        LikelihoodSums.AddTo(sum.AsSpan(1), residual, x);
    }

    /// <summary>The outer products of the clusters' scores, as the information.</summary>
    public LikelihoodSums Products(int width)
    {
        var products = new LikelihoodSums(width) { Weights = Weights() };
        foreach (double[] sum in _sums.Values)
        {
            products.AddOuter(1, sum.AsSpan(1));
        }

        return products;
    }

    /// <summary>The analyst chooses the clusters, so those that hold only one person's rows count together.</summary>
    private RowWeights Weights()
    {
        var byCluster = RowWeights.Of([.. _sums.Values.Select(sum => sum[0] * sum[0])], persons: null);
        if (persons is null)
        {
            return byCluster;
        }

        double[] own = new double[clusters.Length];
        foreach (int[] rows in RowGroups.By(clusters).Rows)
        {
            bool isOnePerson = Array.TrueForAll(rows, row => persons.PersonOf[row] == persons.PersonOf[rows[0]]);
            if (isOnePerson && _sums.TryGetValue(clusters[rows[0]], out double[]? sum))
            {
                own[rows[0]] = sum[0] * sum[0];
            }
        }

        return byCluster with
        {
            Largest = Math.Max(byCluster.Largest, RowWeights.Of(own, persons).Largest),
        };
    }
}
