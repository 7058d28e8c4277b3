using System.Numerics;
using System.Runtime.CompilerServices;
using DemoFl.Analytics.Studies;
using MathNet.Numerics.Distributions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>A tall matrix that is computed a block of rows at a time, so that memory does not grow with rows times columns.</summary>
/// <param name="rows">The number of rows.</param>
/// <param name="width">The number of columns.</param>
/// <param name="blockAt">The columns of <see cref="Block"/> rows from an index on, with zeros after the last row.</param>
/// <param name="cancellation">Checked for each block.</param>
internal sealed class RowMatrix(int rows, int width, Func<int, double[][]> blockAt, CancellationToken cancellation)
{
    /// <summary>A multiple of every vector length. A block of 200 columns fits the second-level cache.</summary>
    public const int Block = 256;

    /// <summary>The random projections that estimate a leverage (Drineas et al., JMLR 13, 2012).</summary>
    private const int Projections = 8;

    /// <summary>An estimate falls below this share of the leverage once in ten million rows.</summary>
    private const double WorstEstimate = 0.01;

    public int Rows => rows;

    /// <summary>Each block with its first row. The next one overwrites it.</summary>
    public IEnumerable<(int First, double[][] Columns)> Blocks =>
        Enumerable
            .Range(0, (rows + Block - 1) / Block)
            .Select(index =>
            {
                cancellation.ThrowIfCancellationRequested();
                return (index * Block, blockAt(index * Block));
            });

    /// <summary>The cross products X'X.</summary>
    public double[][] Gram()
    {
        double[][] gram = [.. Enumerable.Range(0, width).Select(_ => new double[width])];
        foreach (var (_, columns) in Blocks)
        {
            AddLowerProducts(gram, columns, columns);
        }

        // Only the lower triangle has been summed.
        for (int i = 0; i < width; i++)
        {
            for (int j = i + 1; j < width; j++)
            {
                gram[i][j] = gram[j][i];
            }
        }

        return gram;
    }

    /// <summary>
    /// Adds the product of each left column i with each right column j up to i. Some entries above the diagonal change too. All columns
    /// have one length, which is a multiple of the vector length.
    /// </summary>
    public static void AddLowerProducts(double[][] products, double[][] left, double[][] right)
    {
        for (int i = 0; i < left.Length; i += 2)
        {
            for (int j = 0; j <= i && j < right.Length; j += 4)
            {
                AddTile(products, left, right, i, j);
            }
        }
    }

    /// <summary>The same within one matrix, for only its columns from an index on. The products have a row for each of those.</summary>
    public static void AddLowerProducts(double[][] products, double[][] columns, int first)
    {
        double[][] left = columns[first..];
        for (int i = 0; i < left.Length; i += 2)
        {
            for (int j = 0; j <= first + i + 1 && j < columns.Length; j += 4)
            {
                AddTile(products, left, columns, i, j);
            }
        }
    }

    /// <summary>
    /// The persons whom a projection isolates, each with their first row and the values of all their rows. The sum of a person's rows'
    /// leverages bounds their own. All add up to the rank, so few persons need an eigenvalue.
    /// </summary>
    /// <param name="projection">The projection.</param>
    /// <param name="personOf">The person of each row; null if each row is a different person.</param>
    public IEnumerable<(int Row, double[][] Values)> IsolatedBy(Projection projection, int[]? personOf = null)
    {
        personOf ??= [.. Enumerable.Range(0, rows)];
        double[] estimates = EstimateLeverages(projection, personOf);
        var candidates = RowsWhere(row => estimates[personOf[row]] >= WorstEstimate * Projection.MaxLeverage);
        var bounds = new Dictionary<int, double>();
        foreach (var (row, values) in candidates)
        {
            int person = personOf[row];
            bounds[person] = bounds.GetValueOrDefault(person) + projection.LeverageOf(values);
        }

        var suspects = bounds.Where(bound => bound.Value >= Projection.MaxLeverage).Select(bound => bound.Key).ToHashSet();
        return RowsOf(suspects, personOf).Where(person => projection.Isolates(person.Values));
    }

    /// <summary>Each of these persons with their first row and the values of all their rows.</summary>
    public IEnumerable<(int Row, double[][] Values)> RowsOf(HashSet<int> persons, int[]? personOf)
    {
        var byPerson = RowsWhere(row => persons.Contains(PersonOf(row))).GroupBy(found => PersonOf(found.Row));
        return byPerson.Select(person => (person.First().Row, person.Select(own => own.Values).ToArray()));

        int PersonOf(int row) => personOf?[row] ?? row;
    }

    /// <summary>Computes only the blocks that have such a row.</summary>
    private IEnumerable<(int Row, double[] Values)> RowsWhere(Func<int, bool> isWanted)
    {
        for (int first = 0; first < rows; first += Block)
        {
            cancellation.ThrowIfCancellationRequested();
            double[][]? columns = null;
            for (int row = first; row < Math.Min(rows, first + Block); row++)
            {
                if (isWanted(row))
                {
                    columns ??= blockAt(first);
                    yield return (row, RowOf(columns, row - first));
                }
            }
        }
    }

    /// <summary>Estimates the sum of each person's rows' leverages.</summary>
    private double[] EstimateLeverages(Projection projection, int[] personOf)
    {
        double[] estimates = new double[rows == 0 ? 0 : personOf.Max() + 1];
        double[][] directions = new double[Projections][];
        for (int i = 0; i < Projections; i++)
        {
            double[] gaussian = [.. Normal.Samples(0, 1).Take(width)];
            directions[i] = projection.Direction(gaussian, width);
        }

        var projected = new double[Block];
        var squares = new double[Block];
        foreach (var (first, columns) in Blocks)
        {
            Array.Clear(squares);
            foreach (double[] direction in directions)
            {
                Array.Clear(projected);
                for (int j = 0; j < width; j++)
                {
                    LikelihoodSums.AddTo(projected, direction[j], columns[j]);
                }

                ColumnMath.Multiply(projected, projected, projected);
                LikelihoodSums.AddTo(squares, 1, projected);
            }

            for (int row = 0; row < Math.Min(Block, rows - first); row++)
            {
                estimates[personOf[first + row]] += squares[row] / Projections;
            }
        }

        return estimates;
    }

    private static double[] RowOf(double[][] columns, int row) => Array.ConvertAll(columns, column => column[row]);

    /// <summary>Adds two by four products, whose sums stay in registers. Beyond the last column, that column stands in.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddTile(double[][] gram, double[][] left, double[][] right, int i, int j)
    {
        var a = At(left, i);
        var b = At(left, i + 1)[..a.Length];
        var w = At(right, j)[..a.Length];
        var x = At(right, j + 1)[..a.Length];
        var y = At(right, j + 2)[..a.Length];
        var z = At(right, j + 3)[..a.Length];
        Vector<double> aw = default,
            ax = default,
            ay = default,
            az = default,
            bw = default,
            bx = default,
            by = default,
            bz = default;
        for (int k = 0; k < a.Length; k++)
        {
            aw = Vector.MultiplyAddEstimate(a[k], w[k], aw);
            bw = Vector.MultiplyAddEstimate(b[k], w[k], bw);
            ax = Vector.MultiplyAddEstimate(a[k], x[k], ax);
            bx = Vector.MultiplyAddEstimate(b[k], x[k], bx);
            ay = Vector.MultiplyAddEstimate(a[k], y[k], ay);
            by = Vector.MultiplyAddEstimate(b[k], y[k], by);
            az = Vector.MultiplyAddEstimate(a[k], z[k], az);
            bz = Vector.MultiplyAddEstimate(b[k], z[k], bz);
        }

        ReadOnlySpan<Vector<double>> sums = [aw, ax, ay, az, bw, bx, by, bz];
        for (int at = 0; at < sums.Length; at++)
        {
            if (i + (at / 4) < left.Length && j + (at % 4) < right.Length)
            {
                gram[i + (at / 4)][j + (at % 4)] += Vector.Sum(sums[at]);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ReadOnlySpan<Vector<double>> At(double[][] columns, int index) =>
        ColumnMath.Vectors(columns[Math.Min(index, columns.Length - 1)]);
}
