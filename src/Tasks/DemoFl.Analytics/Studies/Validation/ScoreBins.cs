using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A histogram of the pooled scores, without outcomes, whose bins have at least m persons. Each round counts one row of each person below
/// some points of a public grid, and looks closer only where there are many. Only the counts at the bins' edges are kept.
/// </summary>
internal sealed class ScoreBins
{
    /// <summary>The most counts of a round.</summary>
    public const int MaxCounts = MaxBins * (Parts + 1);

    private const int MaxBins = 500;

    /// <summary>The parts into which a round divides a crowded stretch of the grid.</summary>
    private const int Parts = 16;

    private const int GridPoints = 1 << 20;

    private const int SplitRounds = 5;

    /// <summary>Where a bin may be split, in 128ths. The scores of the first and last bin crowd at one end.</summary>
    private static readonly int[] Cuts = [0, 1, 2, 4, 8, 16, 32, 48, 64, 80, 96, 112, 120, 124, 126, 127];

    /// <summary>The grid points at which bins begin and end, each with the rows below it; during the search, the persons.</summary>
    private readonly List<(int Point, long Below)> _edges;

    private readonly long _least;

    /// <summary>The single grid points that are crowded, as by saturated scores.</summary>
    private int[] _ties = [];

    private ScoreBins(Study study, double mean, double deviation)
    {
        long persons = study.Counts.Persons ?? study.Counts.Rows;
        Mean = mean;
        Deviation = deviation;
        _edges = [(0, 0), (GridPoints, persons)];
        _least = Math.Max(study.MinRows, 1 + (persons / MaxBins));
    }

    public double Mean { get; }

    /// <summary>The standard deviation of the scores.</summary>
    public double Deviation { get; }

    /// <summary>The rows of each bin, by ascending score.</summary>
    public long[] Sizes => [.. Bins.Select(bin => bin.To.Below - bin.From.Below)];

    /// <summary>The mean rank of each bin's rows, counted from 1.</summary>
    public double[] MidRanks => [.. Bins.Select(bin => (bin.From.Below + bin.To.Below + 1) / 2.0)];

    /// <summary>The two edges of each bin.</summary>
    private IEnumerable<((int Point, long Below) From, (int Point, long Below) To)> Bins => _edges.Zip(_edges.Skip(1));

    /// <exception cref="StudyRefusal">The score is nearly constant, or nearly all of its variance is one person's.</exception>
    public static async Task<ScoreBins> OfAsync(Study study, RowExpression score)
    {
        if (await study.Cells.HaveEnoughAsync(Tabulation.Of().Varying(score)) is [false])
        {
            throw new StudyRefusal($"too few rows differ from the rest in '{score.Name}' ({study.SmallCells.Minimum}); check the score");
        }

        var (mean, deviation) = await MomentsAsync(study, score);
        var bins = new ScoreBins(study, mean, deviation);
        var sorted = study.SiteVariables.Define("sorted grid points", rows =>
        {
            double[] points = [.. CountedScores(study, rows, score).Select(s => (double)bins.PointOf(s))];
            Array.Sort(points);
            return points;
        });
        int[] crowded = [0];
        for (int step = GridPoints / Parts; step > 0 && crowded is not []; step /= Parts)
        {
            int[] probes = [.. crowded.SelectMany(start => ProbesFrom(start, step))];
            var round = new StudyRound.Counts(probes.Length, IsExact: true, rows =>
                probes.Select(point => (long)~Array.BinarySearch(rows[sorted], point - 0.5))
            )
            {
                Redact = below => bins.Decide(probes, below),
            };
            long[] kept = Array.ConvertAll(await study.Sums.AskAsync(round), value => (long)value);
            var probed = probes.Zip(kept, (point, value) => (Point: point, Below: value / 2));
            bins._edges.AddRange(probed.Where(edge => edge.Below > 0));
            bins._edges.Sort();
            crowded = [.. probes.Where((_, i) => kept[i] % 2 == 1)];
        }

        bins._ties = crowded;
        if (study.Counts.CountsPersons)
        {
            await bins.SplitAsync(study, score);
            await bins.CountRowsAsync(study, score);
        }

        return bins;
    }

    /// <summary>The bin of each score.</summary>
    public int[] Of(double[] scores)
    {
        double[] starts = [.. _edges.Select(edge => edge.Point - 0.5)];
        return Array.ConvertAll(scores, score => ~Array.BinarySearch(starts, (double)PointOf(score)) - 1);
    }

    /// <summary>
    /// Estimates how far each score lies from the middle of its bin, from -0.5 to 0.5 of the bin's rows. Scores count as evenly spread,
    /// unless the bin has a tie. The first and the last bin are unbounded, so they give no estimate without one.
    /// </summary>
    public double[] OffsetsOf(double[] scores)
    {
        int[] tieOf = [.. Bins.Select(bin => FirstTie(bin.From.Point, bin.To.Point))];
        return [.. Of(scores).Select((bin, row) => OffsetOf(PointOf(scores[row]), bin))];

        int FirstTie(int from, int to) => _ties.FirstOrDefault(tie => tie >= from && tie < to, -1);

        double OffsetOf(int point, int bin)
        {
            if (tieOf[bin] >= 0)
            {
                return Math.Sign(point - tieOf[bin]) / 2.0;
            }

            int from = _edges[bin].Point;
            int to = _edges[bin + 1].Point;
            return from == 0 || to == GridPoints ? 0 : ((point + 0.5 - from) / (to - from)) - 0.5;
        }
    }

    /// <summary>The pooled mean and standard deviation of the scores.</summary>
    private static async Task<(double Mean, double Deviation)> MomentsAsync(Study study, RowExpression score)
    {
        double[] total = await Summation.Pooled(study).SumAsync(1, rows => [rows[score].Sum()]);
        double mean = total[0] / study.Counts.Rows;
        double[] squares = await Dominance.SumAsync(study, [1], rows =>
        {
            double[] ofRows = Array.ConvertAll(rows[score], s => (s - mean) * (s - mean));
            var own = RowWeights.Of(ofRows, rows.Persons);
            return [([own.Total], own)];
        });
        if (squares is [])
        {
            throw Dominance.RefusalOf(study);
        }

        return (mean, Math.Sqrt(squares[0] / study.Counts.Rows));
    }

    /// <summary>The grid points that divide a crowded stretch into its parts, with both ends.</summary>
    private static IEnumerable<int> ProbesFrom(int start, int step)
    {
        for (int part = 0; part <= Parts; part++)
        {
            yield return start + (part * step);
        }
    }

    /// <summary>One score of each person. Taking everyone's first row would miss the scores that only later visits have.</summary>
    private static IEnumerable<double> CountedScores(Study study, StudyRows rows, RowExpression score)
    {
        double[] scores = rows[score];
        return study.Counts.CountsPersons && rows.Persons is { } persons
            ? persons.Groups.Select((own, i) => scores[own[i % own.Count]])
            : scores;
    }

    /// <summary>
    /// Splits the bins in which both parts have m persons. A person's other rows often lie in other bins, which the search has not counted.
    /// </summary>
    private async Task SplitAsync(Study study, RowExpression score)
    {
        for (int turn = 0, count = 0; turn < SplitRounds && count < _edges.Count - 1 && 2 * _edges.Count <= MaxBins; turn++)
        {
            count = _edges.Count - 1;
            var round = new StudyRound.Counts(2 * Parts * count, IsExact: true, rows => PersonsAroundCuts(rows, score))
            {
                Redact = persons => [.. persons.Chunk(2 * Parts).SelectMany(OnlyBestCut)],
            };
            double[] stored = await study.Sums.AskAsync(round);
            var cuts = stored.Chunk(2 * Parts).Select((ofBin, bin) => CutOf(bin, (int)ofBin[0]));
            int[] added = [.. cuts.Except(_edges.Select(edge => edge.Point))];
            _edges.AddRange(added.Select(point => (point, 0L)));
            _edges.Sort();
        }

        long[] OnlyBestCut(long[] persons) => [BestCut(persons), .. new long[persons.Length - 1]];

        // Cut 0 is the bin's own start.
        int BestCut(long[] persons)
        {
            var smallerSides = persons.Chunk(2).Select(sides => sides.Min());
            var (cut, fewer) = smallerSides.Index().MaxBy(candidate => candidate.Item);
            return fewer >= study.MinRows ? cut : 0;
        }
    }

    private int CutOf(int bin, int cut)
    {
        int start = _edges[bin].Point;
        int width = _edges[bin + 1].Point - start;
        return start + (width * Cuts[cut] / 128);
    }

    /// <summary>For each bin and each of its cuts, the persons with a row below it, and those with a row from it on.</summary>
    private long[] PersonsAroundCuts(StudyRows rows, RowExpression score)
    {
        double[] scores = rows[score];
        int[] binOf = Of(scores);
        long[] counts = new long[2 * Parts * (_edges.Count - 1)];
        var all = Enumerable.Range(0, rows.Count);
        foreach (var own in all.GroupBy(PersonAndBin, row => PointOf(scores[row])))
        {
            int lowest = own.Min();
            int highest = own.Max();
            for (int cut = 0; cut < Parts; cut++)
            {
                int point = CutOf(own.Key.Bin, cut);
                int at = 2 * ((Parts * own.Key.Bin) + cut);
                counts[at] += lowest < point ? 1 : 0;
                counts[at + 1] += highest >= point ? 1 : 0;
            }
        }

        return counts;

        (int Person, int Bin) PersonAndBin(int row) => (rows.Persons?.PersonOf[row] ?? row, binOf[row]);
    }

    /// <summary>Replaces the counts of persons by those of rows, which the ranks refer to.</summary>
    private async Task CountRowsAsync(Study study, RowExpression score)
    {
        int count = _edges.Count - 1;
        var round = new StudyRound.Counts(count, IsExact: true, rows =>
        {
            long[] sizes = new long[count];
            Array.ForEach(Of(rows[score]), bin => sizes[bin]++);
            return sizes;
        });
        foreach (var (bin, size) in (await study.Sums.AskAsync(round)).Index())
        {
            _edges[bin + 1] = (_edges[bin + 1].Point, _edges[bin].Below + (long)size);
        }
    }

    /// <summary>Maps all real numbers to the grid in their order. Near the mean, a step is 2e-6 standard deviations.</summary>
    private int PointOf(double score)
    {
        double z = (score - Mean) / Deviation;
        double share = 0.5 + (0.5 * z / (1 + Math.Abs(z)));
        return (int)Math.Clamp(GridPoints * share, 0, GridPoints - 1);
    }

    /// <summary>For each probe, twice its count if it becomes an edge, plus 1 if the stretch after it is crowded.</summary>
    private long[] Decide(int[] probes, long[] below)
    {
        var kept = new long[probes.Length];
        int next = 1;
        long last = 0;
        for (int i = 0; i < probes.Length; i++)
        {
            for (; next < _edges.Count - 1 && _edges[next].Point <= probes[i]; next++)
            {
                last = _edges[next].Below;
            }

            if (below[i] - last >= _least && _edges[next].Below - below[i] >= _least)
            {
                last = below[i];
                kept[i] = 2 * last;
            }

            kept[i] += i % (Parts + 1) < Parts && below[i + 1] - below[i] >= _least ? 1 : 0;
        }

        return kept;
    }
}
