using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>One kind of event, with its number in each group; null where that is too small to be shown.</summary>
internal sealed record CountedCause(SurvivalOutcome Outcome, long?[] Events)
{
    /// <summary>With competing risks, the cause for people.</summary>
    public string Label { get; init; } = "";

    /// <summary>With competing risks, each group's cumulative incidence.</summary>
    public SurvivalCurve[] Curves { get; init; } = [];

    /// <summary>With competing risks, the events at each point of those curves.</summary>
    public CauseEvents[][] AtPoints { get; init; } = [];
}

/// <summary>The number of one cause's events in an interval, and the sums of their weights and of the weights' squares.</summary>
internal readonly record struct CauseEvents(long Count, double Weight, double Squares);

/// <summary>Aalen and Johansen's estimate of cumulative incidence, with errors by the infinitesimal jackknife as in R's survfit.</summary>
internal static class CompetingRisks
{
    private const int MaxCompeting = 5;

    /// <summary>The causes, of which a row has only the first that applies to it.</summary>
    public static SurvivalOutcome[] Exclusive(SurvivalOutcome[] causes)
    {
        SurvivalOutcome[] exclusive = [.. causes];
        for (int i = 1; i < causes.Length; i++)
        {
            var earlier = AnyOf(causes[..i]).Event;
            exclusive[i] = causes[i] with { Event = Unless(causes[i].Event, earlier) };
        }

        return exclusive;
    }

    /// <summary>The first cause, with the rows that stay at risk of it.</summary>
    public static SurvivalOutcome Subdistribution(SurvivalOutcome[] causes)
    {
        var any = AnyOf(causes).Event;
        return causes is [var only] ? only : causes[0] with { Others = (Unless(any, causes[0].Event), any) };
    }

    /// <summary>Binds the key <c>competing</c>.</summary>
    /// <exception cref="ExpressionException">It lists too many events, or something else.</exception>
    public static RowExpression[] EventsOf(Analysis analysis)
    {
        string? list = analysis.Question.Competing;
        var events = list is null ? [] : Array.ConvertAll(analysis.ListOf(list), BinaryOutcome.Require);
        return events.Length <= MaxCompeting
            ? events
            : throw new ExpressionException(list!, $"competing takes at most {MaxCompeting} events; join some in one condition");
    }

    /// <summary>An event of any cause. A value other than 0 and 1 stays, so that the site refuses it.</summary>
    public static SurvivalOutcome AnyOf(SurvivalOutcome[] causes)
    {
        var any = causes[0].Event;
        foreach (var cause in causes.Skip(1))
        {
            any = Combined(any, "or", cause.Event, (earlier, own) => earlier != 0 ? earlier : own);
        }

        return causes[0] with
        {
            Event = any,
        };
    }

    /// <param name="all">The curve of events of any cause.</param>
    /// <param name="events">This cause's events at each of its points.</param>
    public static SurvivalCurve IncidenceOf(SurvivalCurve all, CauseEvents[] events)
    {
        var points = all.Points[..all.FirstInterval].ConvertAll(start => start with { Survival = 0 });
        double remaining = all.TotalWeight;
        double squares = all.Weights.Sum(interval => interval.Squares.Sum());
        double survival = 1;
        double incidence = 0;
        Influence atRisk = default;
        InfluenceSquares left = default;
        var intervals = all.Points.Skip(all.FirstInterval).Zip(events.Skip(all.FirstInterval), all.Weights);
        foreach (var (point, own, (w, w2)) in intervals)
        {
            // A row that is censored inside an interval counts half, as in the actuarial estimate.
            double exposed = remaining - (w[ExitWeights.CensoredBefore] / 2);
            double hazard = (w[ExitWeights.EventsBefore] + w[ExitWeights.EventsAtEnd]) / exposed;
            double ownHazard = own.Weight / exposed;
            double otherSquares = w2[ExitWeights.EventsBefore] + w2[ExitWeights.EventsAtEnd] - own.Squares;
            left = left.After(hazard, ownHazard);
            left = left.Add(own.Squares, Next(exposure: 1, anyEvent: 1, ownEvent: 1));
            left = left.Add(otherSquares, Next(exposure: 1, anyEvent: 1, ownEvent: 0));
            left = left.Add(w2[ExitWeights.CensoredBefore], Next(exposure: 0.5, anyEvent: 0, ownEvent: 0));
            left = left.Add(w2[ExitWeights.CensoredAtEnd], Next(exposure: 1, anyEvent: 0, ownEvent: 0));
            atRisk = Next(exposure: 1, anyEvent: 0, ownEvent: 0);
            incidence += survival * ownHazard;
            survival *= 1 - hazard;
            remaining -= w.Sum();
            squares -= w2.Sum();
            double variance = incidence < 1 - 1e-12 ? Math.Max(0, left.Add(squares, atRisk).OfIncidence) : 0;
            points.Add(new SurvivalPoint(point.Time, point.AtRisk, point.Exits, Math.Min(1, incidence), Math.Sqrt(variance)));

            Influence Next(double exposure, int anyEvent, int ownEvent)
            {
                double throughHazard = survival * (anyEvent - (exposure * hazard)) / exposed;
                double throughOwnHazard = survival * (ownEvent - (exposure * ownHazard)) / exposed;
                double onSurvival = (atRisk.OnSurvival * (1 - hazard)) - throughHazard;
                double onIncidence = atRisk.OnIncidence + (atRisk.OnSurvival * ownHazard) + throughOwnHazard;
                return new Influence(onSurvival, onIncidence);
            }
        }

        return new SurvivalCurve(all, points);
    }

    private static RowExpression Unless(RowExpression cause, RowExpression earlier) =>
        Combined(cause, "unless", earlier, (own, other) => other != 0 ? 0 : own) with
        {
            Name = cause.Name,
            Levels = cause.Levels,
        };

    private static RowExpression Combined(RowExpression a, string word, RowExpression b, Func<double, double, double> combine) =>
        new(FieldType.Integer, row => combine(a.Evaluate(row), b.Evaluate(row)))
        {
            Name = $"{a.Name} {word} {b.Name}",
            Key = $"cause {a.Key} {word} ({b.Key})",
            Fields = a.Fields.Union(b.Fields),
        };

    /// <summary>The derivatives of the two estimates by a row's weight.</summary>
    private readonly record struct Influence(double OnSurvival, double OnIncidence);

    /// <summary>The weighted squares and cross products of the influences of the rows that have left.</summary>
    private readonly record struct InfluenceSquares(double OfSurvival, double Mixed, double OfIncidence)
    {
        public InfluenceSquares Add(double squaredWeights, Influence of) =>
            new(
                OfSurvival + (squaredWeights * of.OnSurvival * of.OnSurvival),
                Mixed + (squaredWeights * of.OnSurvival * of.OnIncidence),
                OfIncidence + (squaredWeights * of.OnIncidence * of.OnIncidence)
            );

        public InfluenceSquares After(double hazard, double ownHazard)
        {
            double ofSurvival = OfSurvival * (1 - hazard) * (1 - hazard);
            double mixed = (Mixed + (ownHazard * OfSurvival)) * (1 - hazard);
            double ofIncidence = OfIncidence + (2 * ownHazard * Mixed) + (ownHazard * ownHazard * OfSurvival);
            return new InfluenceSquares(ofSurvival, mixed, ofIncidence);
        }
    }
}
