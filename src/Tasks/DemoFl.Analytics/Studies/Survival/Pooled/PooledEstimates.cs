namespace DemoFl.Analytics.Studies;

/// <summary>The stored result of <see cref="PooledCurves"/>.</summary>
/// <param name="Groups">The curves of each group.</param>
/// <param name="Ratios">The result of <see cref="CurveHazardRatio.FitOrNone"/>.</param>
/// <param name="IsTruncated">See <see cref="PooledSteps.IsTruncated"/>.</param>
internal sealed record PooledEstimates(PooledGroup[] Groups, double[] Ratios, bool IsTruncated)
{
    /// <summary>Stands for a number that is hidden or undefined, since JSON has no NaN.</summary>
    public const double None = -1;

    /// <summary>Each group's mean, or null if its horizon is no step; empty if the question asks for none.</summary>
    public RestrictedMean?[] Means { get; private init; } = [];

    /// <summary>Each group's survival. With competing risks it is its longest curve, for the times and the numbers at risk.</summary>
    public SurvivalCurve[] Longest => Array.ConvertAll(Groups, group => group.Curves.MaxBy(curve => curve.Points.Count)!);

    /// <param name="lists">The result of <see cref="WholeCurves.AtSteps"/>.</param>
    /// <param name="steps">The steps.</param>
    /// <param name="times">Their ends.</param>
    public static PooledEstimates Read(Queue<double[]> lists, PooledSteps steps, double[] times)
    {
        var groups = Array.ConvertAll(steps.Shown, ofCauses => new PooledGroup(lists, ofCauses.Length, times));
        double[] ratios = lists.Dequeue();
        var means = lists.Select(stored => stored is [var value, var error] ? new RestrictedMean(value, error) : null);
        return new PooledEstimates(groups, ratios, steps.IsTruncated) { Means = [.. means] };
    }

    /// <summary>A cause with its curves of cumulative incidence.</summary>
    public CountedCause AddTo(CountedCause cause, int index) =>
        cause with
        {
            Curves = Array.ConvertAll(Groups, group => group.Curves[index]),
            AtPoints = Array.ConvertAll(Groups, group => group.EventsOf(index)),
        };
}

/// <summary>One group's pooled curves.</summary>
internal sealed class PooledGroup
{
    /// <summary>By cause and step.</summary>
    private readonly Step[][] _steps;

    /// <summary>The times and counts of all causes' points, without estimates.</summary>
    private readonly List<SurvivalPoint> _points;

    /// <summary>Takes the group's lists from those of <see cref="WholeCurves.AtSteps"/>.</summary>
    public PooledGroup(Queue<double[]> lists, int causes, double[] times)
    {
        double[] totals = lists.Dequeue();
        double[] median = lists.Dequeue();
        double[] others = lists.Dequeue();
        var stored = Enumerable.Range(0, causes).Select(_ => lists.Dequeue());
        _steps = [.. stored.Select(ofCause => ofCause.Chunk(3).Select(Step.Of).ToArray())];
        _points = [new SurvivalPoint(0, (long)totals[0], default, Survival: 1, Error: 0)];
        foreach (var (step, left) in others.Index())
        {
            long events = _steps.Sum(ofCause => step < ofCause.Length ? ofCause[step].Events : 0);
            var exits = new Exits((long)Math.Max(0, left), events, CensoredAtEnd: 0, EventsAtEnd: 0);
            var atRisk = _points[^1].AtRisk - exits.All;
            _points.Add(new SurvivalPoint(times[step], atRisk, exits, 1, 0) { IsCounted = left >= 0 });
        }

        if (totals.Length > 2)
        {
            _points = WithoutLaterEntries(_points, new Queue<double>(totals[2..]));
        }

        double weight = totals[1];
        if (_steps is [var only])
        {
            (double?, double?)? exact = median is [var from, var to] ? (Known(from), Known(to)) : null;
            Curves = [new SurvivalCurve(PointsOf(only, start: 1), weight) { ExactMedian = exact }];
            OfAllCauses = Curves[0];
            return;
        }

        Curves = Array.ConvertAll(_steps, ofCause => new SurvivalCurve(PointsOf(ofCause, start: 0), weight));
        var common = Enumerable.Range(0, _steps.Min(ofCause => ofCause.Length));
        var incidences = common.Select(step => _steps.Sum(ofCause => ofCause[step].Estimate));
        var survivals = incidences.Select(incidence => new Step(Events: 0, 1 - incidence, double.NaN));
        OfAllCauses = new SurvivalCurve(PointsOf([.. survivals], start: 1), weight);
    }

    /// <summary>The survival, or else each cause's cumulative incidence.</summary>
    public SurvivalCurve[] Curves { get; }

    /// <summary>The survival, for as long as every cause has a curve.</summary>
    public SurvivalCurve OfAllCauses { get; }

    /// <summary>A cause's events at each of its points.</summary>
    public CauseEvents[] EventsOf(int cause)
    {
        var atSteps = _steps[cause].Select(step => new CauseEvents(step.Events, 0, 0));
        return [default, .. atSteps];
    }

    /// <summary>The first point keeps the number of all rows, which is no number at risk.</summary>
    private static List<SurvivalPoint> WithoutLaterEntries(List<SurvivalPoint> points, Queue<double> later)
    {
        return [points[0] with { IsCounted = false }, .. points.Skip(1).Select(Corrected)];

        SurvivalPoint Corrected(SurvivalPoint point) =>
            point.IsCounted ? point with { AtRisk = point.AtRisk - (long)later.Dequeue() } : point;
    }

    private static double? Known(double value) => value == PooledEstimates.None ? null : value;

    private List<SurvivalPoint> PointsOf(Step[] steps, double start)
    {
        var estimates = steps.Prepend(new Step(Events: 0, start, Error: 0));
        return [.. _points.Zip(estimates, PointOf)];

        static SurvivalPoint PointOf(SurvivalPoint at, Step step) =>
            new(at.Time, at.AtRisk, at.Exits, step.Estimate, step.Error) { IsCounted = at.IsCounted };
    }

    private sealed record Step(long Events, double Estimate, double Error)
    {
        public static Step Of(double[] stored)
        {
            double error = Known(stored[2]) ?? double.NaN;
            return new((long)stored[0], stored[1], error);
        }
    }
}
