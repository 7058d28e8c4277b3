using System.Numerics;
using System.Runtime.CompilerServices;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Finds a group's quartiles one decimal digit per round, from counts of rows up to the points of a public grid. Values are rounded up
/// to the grid and then interpolated as by default in R and NumPy, so exact counts leave an error below one step.
/// </summary>
internal sealed class QuartileSearch
{
    /// <summary>The most counts of a round: nine grid points for each of six order statistics.</summary>
    public const int MaxCounts = 54;

    private const int MaxRounds = 7;

    /// <summary>The search ends once the interquartile range spans this many steps.</summary>
    private const int Resolution = 20;

    private readonly RowExpression _variable;
    private readonly Tabulation _group;
    private readonly double[] _positions;

    /// <summary>For each order statistic by rank, the grid point that bounds it from above.</summary>
    private readonly Dictionary<long, double> _upper;

    private int _exponent;

    /// <summary>The grid points that the next round probes below each bound.</summary>
    private int _probes;

    /// <param name="variable">A numeric variable.</param>
    /// <param name="group">One cell: the group's rows.</param>
    /// <param name="moments">By Cantelli's inequality, the quartiles are within two standard deviations of the mean.</param>
    public QuartileSearch(RowExpression variable, Tabulation group, GroupMoments moments)
    {
        _variable = variable;
        _group = group;
        double spread = 2 * moments.StandardDeviation;
        _exponent = (int)Math.Clamp(Math.Ceiling(Math.Log10(spread / 4)), variable.Type == FieldType.Number ? -30 : 0, 30);
        double top = Math.Ceiling((moments.Mean + spread) / Step);
        _probes = (int)Math.Clamp(top - Math.Ceiling((moments.Mean - spread) / Step), 1, 9);
        _positions = [.. Enumerable.Range(1, 3).Select(quartile => 1 + ((moments.Count - 1) * quartile / 4.0))];
        _upper = _positions.SelectMany(p => new[] { (long)p, (long)Math.Ceiling(p) }).Distinct().ToDictionary(rank => rank, _ => top);
    }

    /// <summary>One cell: the group's rows that have a value.</summary>
    public Tabulation Rows => _group.Where(_variable, "known", value => !double.IsNaN(value));

    public double Step => ValueOf(1);

    public double[] Quartiles =>
        [.. _positions.Select(p => ValueOf(double.Lerp(_upper[(long)p], _upper[(long)Math.Ceiling(p)], p % 1))).Order()];

    private double[] Points => [.. _upper.Values.SelectMany(Below).Distinct().Order()];

    /// <summary>Runs searches side by side.</summary>
    public static async Task RunAsync(PooledCells cells, QuartileSearch[] searches)
    {
        for (int round = 1; round <= MaxRounds; round++)
        {
            var open = searches.Where(search => search._probes > 0);
            var counts = new Queue<long>((await cells.EstimateAsync([.. open.Select(s => s.UpToPoints())])).SelectMany(own => own));
            foreach (var search in searches)
            {
                search.Narrow(search.Points.ToDictionary(point => point, _ => counts.Dequeue()), isLast: round == MaxRounds);
            }
        }
    }

    /// <summary>Counts the rows up to each point. Neighbours differ by few rows, so only the highest rank reached is kept.</summary>
    public Tabulation UpToPoints()
    {
        double[] edges = Array.ConvertAll(Points, ValueOf);
        string[] labels = Array.ConvertAll(edges, edge => $"{_group.Labels[0]} <= {edge}");
        return new Tabulation([.. _group.Variables, _variable], labels, Classify)
        {
            IsCumulative = true,
            Redact = counts => Array.ConvertAll(counts, count => _upper.Keys.Where(rank => rank <= count).DefaultIfEmpty().Max()),
        };

        Func<int, int> Classify(StudyRows rows)
        {
            var groupOf = _group.Classify(rows);
            double[] values = rows[_variable];
            return row => groupOf(row) < 0 ? -1 : FirstEdgeFrom(values[row], edges);
        }
    }

    private IEnumerable<double> Below(double upper) => Enumerable.Range(1, _probes).Select(steps => upper - steps);

    /// <summary>Division gives the double nearest to the decimal value, as parsing a cell does.</summary>
    private double ValueOf(double point) => _exponent < 0 ? point / Math.Pow(10, -_exponent) : point * Math.Pow(10, _exponent);

    /// <summary>The first of the ascending edges that a value exceeds by rounding at most; -1 if there is none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int FirstEdgeFrom(double value, double[] edges)
    {
        // A search would mispredict most of its branches, and the edges are few.
        var values = new Vector<double>(value);
        var vectors = ColumnMath.Vectors(edges);
        var reached = Vector<long>.Zero;
        foreach (var some in vectors)
        {
            reached -= Vector.LessThanOrEqual(values, some);
        }

        int first = edges.Length - (int)Vector.Sum(reached);
        for (int i = vectors.Length * Vector<double>.Count; i < edges.Length; i++)
        {
            first -= value <= edges[i] ? 1 : 0;
        }

        while (first > 0 && Rounding.AreEqual(value, edges[first - 1]))
        {
            first--;
        }

        return first < edges.Length ? first : -1;
    }

    private void Narrow(Dictionary<double, long> counts, bool isLast)
    {
        foreach (var (rank, upper) in _upper.ToArray())
        {
            _upper[rank] = upper - Below(upper).Count(point => counts[point] >= rank);
        }

        if (isLast || _upper.Values.Max() - _upper.Values.Min() >= Resolution || (_exponent == 0 && _variable.Type != FieldType.Number))
        {
            _probes = 0;
            return;
        }

        _exponent--;
        _probes = 9;
        foreach (long rank in _upper.Keys.ToArray())
        {
            _upper[rank] *= 10;
        }
    }
}
