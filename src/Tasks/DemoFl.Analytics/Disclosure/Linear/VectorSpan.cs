using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The cross products of some weight vectors, and each row's leverage in their span. Further vectors extend both, so a question does not
/// compute those of all earlier ones again. Vectors are known by digests of their values. Immutable.
/// </summary>
internal sealed class VectorSpan
{
    /// <summary>Leaves a margin for rounding, because the test sums a leverage in another order.</summary>
    private const double SuspectLeverage = Projection.MaxLeverage - 0.05;

    private readonly OrderedDictionary<ulong, double[]> _products;
    private readonly Projection _projection;
    private readonly double[] _leverages;

    /// <param name="products">For each vector, its products with the preceding ones and with itself.</param>
    /// <param name="projection">The projection onto all of them.</param>
    /// <param name="leverages">By row; empty without a vector.</param>
    private VectorSpan(OrderedDictionary<ulong, double[]> products, Projection projection, double[] leverages)
    {
        _products = products;
        _projection = projection;
        _leverages = leverages;
    }

    public static VectorSpan Empty { get; } = new([], new Projection([]), []);

    /// <summary>The span of some of the vectors. It extends the largest known one that has no others.</summary>
    public static VectorSpan Of(WeightVectors vectors, IEnumerable<int> wanted, VectorSpan[] known, CancellationToken cancellation)
    {
        var byDigest = wanted.DistinctBy(vectors.DigestOf).ToDictionary(vectors.DigestOf);
        var usable = known.Append(Empty).Where(span => span._products.Keys.All(byDigest.ContainsKey));
        var start = usable.MaxBy(span => span._products.Count)!;
        ulong[] digests = [.. start._products.Keys.Union(byDigest.Keys)];
        if (digests.Length == start._products.Count)
        {
            return start;
        }

        return start.With(digests, vectors.ToMatrix(Array.ConvertAll(digests, digest => byDigest[digest]), cancellation));
    }

    /// <summary>The cross products by the indices of the vectors, all of which are in the span.</summary>
    public double[][] GramOf(WeightVectors vectors)
    {
        int[] places = [.. Enumerable.Range(0, vectors.Count).Select(vector => _products.IndexOf(vectors.DigestOf(vector)))];
        double[][] lower = [.. _products.Values];
        return Array.ConvertAll(places, RowOf);

        double[] RowOf(int i)
        {
            return Array.ConvertAll(places, j => i > j ? lower[i][j] : lower[j][i]);
        }
    }

    /// <summary>The persons whom some of the vectors may isolate. The sum of a person's rows' leverages bounds their own.</summary>
    /// <param name="personOf">The person of each row; null if each row is a different person.</param>
    public HashSet<int> Suspects(int[]? personOf)
    {
        double[] bounds = _leverages;
        if (personOf is not null)
        {
            bounds = new double[personOf.DefaultIfEmpty().Max() + 1];
            foreach (var (row, leverage) in _leverages.Index())
            {
                bounds[personOf[row]] += leverage;
            }
        }

        return [.. Enumerable.Range(0, bounds.Length).Where(person => bounds[person] >= SuspectLeverage)];
    }

    /// <summary>Extends the span to the columns of a matrix that begins with its own vectors.</summary>
    private VectorSpan With(ulong[] digests, RowMatrix matrix)
    {
        int first = _products.Count;
        double[][] added = BlockProducts.Matrix(digests.Length - first, digests.Length);
        foreach (var (_, columns) in matrix.Blocks)
        {
            RowMatrix.AddLowerProducts(added, columns, first);
        }

        var products = new OrderedDictionary<ulong, double[]>(_products);
        foreach (var (index, row) in added.Index())
        {
            products[digests[first + index]] = row[..(first + index + 1)];
        }

        var projection = _projection.With([.. products.Values], first);
        return new VectorSpan(products, projection, LeveragesIn(projection, matrix, digests.Length));
    }

    /// <summary>Each further vector of the orthonormal basis adds its square to a row's leverage.</summary>
    private double[] LeveragesIn(Projection wider, RowMatrix matrix, int width)
    {
        double[] leverages = new double[matrix.Rows];
        _leverages.CopyTo(leverages, 0);
        var further = Enumerable.Range(_projection.Rank, wider.Rank - _projection.Rank);
        double[][] directions = [.. further.Select(DirectionOf)];
        double[] values = new double[RowMatrix.Block];
        foreach (var (first, columns) in matrix.Blocks)
        {
            foreach (double[] direction in directions)
            {
                Array.Clear(values);
                for (int j = 0; j < width; j++)
                {
                    if (direction[j] != 0)
                    {
                        LikelihoodSums.AddTo(values, direction[j], columns[j]);
                    }
                }

                ColumnMath.Multiply(values, values, values);
                LikelihoodSums.AddTo(leverages.AsSpan(first), 1, values.AsSpan(0, Math.Min(RowMatrix.Block, matrix.Rows - first)));
            }
        }

        return leverages;

        double[] DirectionOf(int axis)
        {
            double[] coordinates = new double[wider.Rank];
            coordinates[axis] = 1;
            return wider.Direction(coordinates, width);
        }
    }
}

/// <summary>The spans of a dataset's last test: that of its earlier answers, and that with the new questions. Thread-safe.</summary>
internal sealed class RecentSpans
{
    private volatile VectorSpan[] _spans = [];

    /// <summary>The span of all vectors. That of the earlier answers is kept too, because a new question may never be answered.</summary>
    public VectorSpan Of(WeightVectors vectors, IEnumerable<int> earlier, CancellationToken cancellation)
    {
        var known = _spans;
        var ofEarlier = VectorSpan.Of(vectors, earlier, known, cancellation);
        var ofAll = VectorSpan.Of(vectors, Enumerable.Range(0, vectors.Count), [ofEarlier, .. known], cancellation);
        _spans = [ofEarlier, ofAll];
        return ofAll;
    }
}
