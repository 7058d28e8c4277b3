namespace DemoFl.Analytics.Studies;

/// <summary>The estimate at the end of an interval, with that interval's events and censored rows.</summary>
internal sealed record SurvivalPoint(double Time, long AtRisk, long Events, long Censored, double Survival, double Error)
{
    public double Low => Bound(1);

    public double High => Bound(-1);

    /// <summary>A 95 % limit by the log-log transformation, which stays between 0 and 1.</summary>
    private double Bound(int side) =>
        Error == 0 ? Survival : Math.Pow(Survival, Math.Exp(side * Inference.Z * Error / (Survival * -Math.Log(Survival))));
}

/// <summary>A group's Kaplan-Meier curve in the actuarial form, with Greenwood's standard errors.</summary>
internal sealed class SurvivalCurve
{
    /// <summary>The ways to leave an interval: censored or by an event, before its end or at it (and so still at risk).</summary>
    public const int Exits = 4;

    /// <param name="group">The group's name.</param>
    /// <param name="edges">The intervals' ends. An interval includes its end.</param>
    /// <param name="exits">The rows by <see cref="CellOf"/>, with one more interval for those beyond the last edge.</param>
    /// <param name="minAtRisk">The curve ends before fewer rows than this are at risk.</param>
    public SurvivalCurve(string group, double[] edges, long[] exits, int minAtRisk)
    {
        var (remaining, survival, greenwood) = (exits.Sum(), 1.0, 0.0);
        (Group, Points) = (group, [new SurvivalPoint(0, remaining, 0, 0, 1, 0)]);
        foreach (var (edge, n) in edges.Zip(exits.Chunk(Exits)).Take(ShownIntervals(exits, minAtRisk)))
        {
            var (censored, events, atRisk) = (n[0] + n[2], n[1] + n[3], remaining - n[0] - n[1]);
            double exposed = remaining - (censored / 2.0);
            survival *= 1 - (events / exposed);
            greenwood += events / (exposed * (exposed - events));
            remaining -= n.Sum();
            Points.Add(new SurvivalPoint(edge, atRisk, events, censored, survival, survival > 0 ? survival * Math.Sqrt(greenwood) : 0));
        }
    }

    public string Group { get; }

    public List<SurvivalPoint> Points { get; }

    /// <summary>The first grid time at which at most half survive; null if the curve ends before that.</summary>
    public double? Median => Points.Find(point => point.Survival <= 0.5)?.Time;

    /// <summary>The last point up to a time; null beyond the curve's end.</summary>
    public SurvivalPoint? At(double time) => time > Points[^1].Time ? null : Points.FindLast(point => point.Time <= time);

    public static int CellOf(int interval, bool isEvent, bool isAtEnd) => (interval * Exits) + (isAtEnd ? 2 : 0) + (isEvent ? 1 : 0);

    /// <summary>Pools all rows beyond the curve's end in one cell, which leaves the curve as it is.</summary>
    public static long[] WithoutTail(long[] exits, int minAtRisk)
    {
        int end = Exits * ShownIntervals(exits, minAtRisk);
        return
        [
            .. exits.Select(
                (count, cell) =>
                    cell < end ? count
                    : cell == end ? exits[end..].Sum()
                    : 0
            ),
        ];
    }

    private static int ShownIntervals(long[] exits, int minAtRisk)
    {
        long remaining = exits.Sum();
        return exits.Chunk(Exits).TakeWhile(n => (remaining -= n.Sum()) + n[2] + n[3] >= minAtRisk).Count();
    }
}
