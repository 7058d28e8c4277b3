using System.Numerics;
using System.Runtime.CompilerServices;
using DemoFl.Privacy;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Finds a group's quartiles one decimal digit per round, from counts of rows up to the points of a public grid. It serves level strict,
/// whose counts have noise. The other levels use <see cref="ExactQuartileSearch"/>. Values are rounded up to the grid.
/// </summary>
internal sealed class QuartileSearch
{
    /// <summary>Nine grid points for each of six order statistics. A round has room for six times as many counts.</summary>
    public const int MaxCounts = 54;

    private const int MaxRounds = 7;

    /// <summary>The search ends once the interquartile range spans this many steps.</summary>
    private const int Resolution = 20;

    /// <summary>A range of more steps than this is due to the noise, so that a finer grid would not narrow it.</summary>
    private const int NoiseSteps = 3;

    /// <summary>The noise of at most one in this many counts exceeds the margin.</summary>
    private const double Rarity = 1_000;

    private readonly GroupValues _values;

    /// <summary>The ranks that noise can add to a count or take from it. The ranks at this margin are searched too.</summary>
    private readonly long _margin;

    /// <summary>For each order statistic by rank, the grid point that bounds it from above.</summary>
    private readonly Dictionary<long, double> _upper;

    private int _exponent;

    /// <summary>The grid points that the next round probes below each bound.</summary>
    private int _probes;

    private QuartileSearch(Study study, GroupValues values)
    {
        _values = values;
        _margin = SmallestCount.Noise.Bound(study.State.Parties.Length, Rarity) - 1;
        _exponent = (int)Math.Clamp(Math.Ceiling(Math.Log10(values.Radius / 4)), HasFractions ? -30 : 0, 30);
        double mean = values.Moments.Mean;
        double top = Math.Ceiling((mean + values.Radius) / Step);
        _probes = (int)Math.Clamp(top - Math.Ceiling((mean - values.Radius) / Step), 1, 9);

        // A bound tells of the values beyond it, so it needs m of them, like a quartile.
        var margins = values.Positions.SelectMany(p => new[] { RankBelow(p), RankAbove(p) });
        var allowed = margins.Where(rank => rank > study.MinRows && rank <= values.Moments.Count - study.MinRows);
        var neighbours = values.Positions.SelectMany(p => new[] { (long)p, (long)Math.Ceiling(p) });
        _upper = neighbours.Union(allowed).ToDictionary(rank => rank, _ => top);
    }

    private bool HasFractions => _values.Variable.Type == FieldType.Number;

    private double Step => ValueOf(1);

    private double[] Points => [.. _upper.Values.SelectMany(Below).Distinct().Order()];

    /// <summary>Runs the searches of several groups side by side.</summary>
    public static async Task<Quartiles[]> RunAsync(Study study, GroupValues[] groups)
    {
        var searches = Array.ConvertAll(groups, values => new QuartileSearch(study, values));
        for (int round = 1; round <= MaxRounds; round++)
        {
            var open = Array.FindAll(searches, search => search._probes > 0);
            long[][] counts = await study.Cells.EstimateAsync(Array.ConvertAll(open, search => search.UpToPoints()));
            foreach (var (search, own) in open.Zip(counts))
            {
                search.Narrow(search.Points.Zip(own).ToDictionary(), isLast: round == MaxRounds);
            }
        }

        return Array.ConvertAll(searches, search => search.ToQuartiles());
    }

    /// <summary>Counts a group's rows up to each of some ascending edges, in one pass.</summary>
    public static Tabulation UpTo(double[] edges, RowExpression variable, Tabulation group)
    {
        string[] labels = Array.ConvertAll(edges, edge => $"{group.Labels[0]} <= {edge}");
        return new Tabulation([.. group.Variables, variable], labels, Classify) { IsCumulative = true };

        Func<int, int> Classify(StudyRows rows)
        {
            var groupOf = group.Classify(rows);
            double[] values = rows[variable];
            return row => groupOf(row) < 0 ? -1 : FirstEdgeFrom(values[row], edges);
        }
    }

    /// <summary>Counts the rows up to each point. Neighbours differ by few rows, so only the highest rank reached is kept.</summary>
    private Tabulation UpToPoints()
    {
        var table = UpTo(Array.ConvertAll(Points, ValueOf), _values.Variable, _values.Group);
        return table with { Redact = counts => Array.ConvertAll(counts, HighestRankReached) };
    }

    private long HighestRankReached(long count) => _upper.Keys.Where(rank => rank <= count).DefaultIfEmpty().Max();

    private IEnumerable<double> Below(double upper) => Enumerable.Range(1, _probes).Select(steps => upper - steps);

    private double ValueOf(double point) => GroupValues.GridPoint(point, _exponent);

    private long RankBelow(double position) => (long)position - _margin;

    private long RankAbove(double position) => (long)Math.Ceiling(position) + _margin;

    /// <summary>The least value that is rounded up to a grid point.</summary>
    private double LeastOf(double point) => ValueOf(point - 1) + (HasFractions ? 0 : 1);

    private Quartiles ToQuartiles() => new(Array.ConvertAll(_values.Positions, QuartileAt), Step, _values.Moments.StandardDeviation);

    private Quartile QuartileAt(double position)
    {
        double point = double.Lerp(_upper[(long)position], _upper[(long)Math.Ceiling(position)], position % 1);
        double value = ValueOf(point);

        // A site refuses a table with a value below the schema's minimum.
        double minimum = Math.Min(_values.Variable.Column?.Minimum ?? double.NegativeInfinity, value);

        // A count that has reached a rank at the margin has reached the quartile's rank without its noise.
        var lower = _upper.Where(known => known.Key <= RankBelow(position)).Select(known => LeastOf(known.Value));
        var higher = _upper.Where(known => known.Key >= RankAbove(position)).Select(known => ValueOf(known.Value));
        double from = lower.Append(minimum).Max();
        double to = higher.DefaultIfEmpty(double.PositiveInfinity).Min();
        return new Quartile(value, from, to) { Error = Math.Max(value - from, to - value) };
    }

    /// <summary>Whether the grid has the resolution, and no quartile is shown as a range because of the grid alone.</summary>
    private bool IsFineEnough()
    {
        double first = _upper[(long)_values.Positions[0]];
        double third = _upper[(long)Math.Ceiling(_values.Positions[2])];
        if (third - first < Resolution)
        {
            return false;
        }

        var quartiles = ToQuartiles();
        var ranges = quartiles.All.Where(quartiles.IsRange);
        return ranges.All(quartile => Math.Round((quartile.To - quartile.From) / Step) > NoiseSteps);
    }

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

        if (isLast || IsFineEnough() || (_exponent == 0 && !HasFractions))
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
