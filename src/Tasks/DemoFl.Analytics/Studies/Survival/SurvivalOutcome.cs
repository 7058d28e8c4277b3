using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Right-censored times: <c>Surv(time, event)</c> in a formula.</summary>
internal sealed record SurvivalOutcome(RowExpression Time, RowExpression Event)
{
    /// <summary>The time of entry in <c>Surv(start, time, event)</c>; null if every row is at risk from 0.</summary>
    public RowExpression? Start { get; init; }

    /// <summary>With delayed entry, a variable that is missing in the rows of <see cref="EmptyFollowUp"/>; otherwise null.</summary>
    public RowExpression? FollowUp { get; init; }

    /// <summary>For a subdistribution hazard, the competing events and the events of any cause; otherwise null.</summary>
    public (RowExpression Competing, RowExpression Any)? Others { get; init; }

    public IEnumerable<RowExpression> Variables => new[] { Time, Event, Start }.OfType<RowExpression>();

    /// <exception cref="ExpressionException">The response has another form.</exception>
    public static SurvivalOutcome Of(ExpressionScope scope, Syntax response)
    {
        if (!response.IsCall("Surv") || response.Operands is not [.. var start, var time, var happened] || start.Length > 1)
        {
            throw response.Error("write the outcome as Surv(time, event), or for delayed entry Surv(start, time, event)");
        }

        var outcome = new SurvivalOutcome(scope.Bind(time).RequireNumber(), BinaryOutcome.Require(scope.Bind(happened)));
        if (start is not [var entry])
        {
            return outcome;
        }

        return outcome with
        {
            Start = scope.Bind(entry).RequireNumber(),
            FollowUp = EmptyFollowUp.Bind(scope, entry, time),
        };
    }

    /// <summary>A site's times of entry; null without delayed entry.</summary>
    /// <exception cref="NoAnswerException">A row ends before it begins.</exception>
    public double[]? StartsOf(StudyRows rows)
    {
        if (Start is null)
        {
            return null;
        }

        double[] starts = rows[Start];
        double[] times = rows[Time];
        return rows.Prepared("entries", [starts, times], () =>
        {
            if (!starts.Zip(times).All(row => row.First < row.Second))
            {
                throw new NoAnswerException($"'{Start.Name}' is not always before '{Time.Name}'; exclude such rows with a filter");
            }

            return TiedTimes.OfEntries(starts, TiedTimes.OfExits(times));
        });
    }

    public bool HasEvent(StudyRows rows, int[] stratum)
    {
        double[] events = rows[Event];
        return Array.Exists(stratum, row => events[row] != 0);
    }

    public Tabulation EventsOf(Tabulation cells) => cells.Where(Event, "event", happened => happened != 0);

    /// <inheritdoc cref="BinaryOutcome.Oriented" path="/summary"/>
    public SurvivalOutcome Oriented(Study study)
    {
        if (CensoringFlag(Event) is { } finding)
        {
            study.Diagnostics.Add(finding);
        }

        return this with
        {
            Event = BinaryOutcome.Oriented(study, Event, followsWords: true),
        };
    }

    /// <summary>The finding that an event is a yes-or-no column named like a censoring flag; otherwise null.</summary>
    public static Diagnostic? CensoringFlag(RowExpression happened)
    {
        bool isCategory = happened.Type == FieldType.Category;
        bool isFlag = !isCategory || happened.Levels.Any(level => Synonyms.OfAnswer(level) is "yes" or "1");
        if (!isFlag || happened.Column is not { } column || !EventWords.NamesCensoring(column.Name))
        {
            return null;
        }

        string[] values = isCategory ? [.. happened.Levels.Select(level => $"\"{level}\"")] : ["0", "1"];
        return StudyCodes.EventNamedCensoring.Of(
            column.Name,
            $"'{column.Name}' is named like a censoring flag, but stands in the place of the event. "
                + $"Say which value is the event: write {happened.Name} == {values[0]} or {happened.Name} == {values[1]}."
        );
    }

    /// <summary>The exact events of each cell; null for a cell with too few, at level strict and beside pooled curves.</summary>
    /// <exception cref="StudyRefusal">All cells together have too few.</exception>
    public async Task<long?[]> CountEventsAsync(Study study, Tabulation cells)
    {
        Tabulation[] screened = [EventsOf(cells), Tabulation.Of().Varying(Time), EventsOf(Tabulation.Of())];
        bool[][] enough = await study.Cells.TestAsync([
            .. screened.Select(table => (table, (Func<long, bool>)(n => study.SmallCells.IsEnough(n)))),
        ]);
        if (!enough[2][0])
        {
            string cause = study.State.Question.Competing is null ? "" : $" of '{Event.Name}'";
            throw new StudyRefusal($"too few events{cause} ({study.SmallCells.Minimum}); widen the filter");
        }

        if (!enough[1][0])
        {
            throw new StudyRefusal($"too few rows differ from the rest in '{Time.Name}' ({study.SmallCells.Minimum}); check the column");
        }

        bool hidesFew = study.IsStrict || study.Analysis.PoolsSteps;
        bool[] shown = Array.ConvertAll(enough[0], isEnough => isEnough || !hidesFew);
        long[] events = (await study.Cells.CountAsync(EventsOf(cells).Only(shown)))[0];
        return [.. events.Zip(shown, (count, isShown) => isShown ? count : (long?)null)];
    }

    /// <summary>A site's times and event indicators.</summary>
    /// <exception cref="NoAnswerException">They are not survival data.</exception>
    public (double[] Times, double[] Events) ValuesOf(StudyRows rows)
    {
        double[] times = rows[Time];
        double[] tied = rows.Prepared("exits", [times], () =>
            Array.TrueForAll(times, time => time >= 0)
                ? TiedTimes.OfExits(times)
                : throw new NoAnswerException($"'{Time.Name}' has negative values; filter them out, or add a constant to all times")
        );
        return (tied, BinaryOutcome.ValuesOf(rows, Event));
    }

    /// <summary>
    /// The partial likelihood of each of a site's strata, with its rows; null for all of them. The predictor and the risks are those of
    /// <see cref="EfronLikelihood.RisksOf"/>.
    /// </summary>
    public IEnumerable<(int[]? Rows, EfronLikelihood Likelihood)> Likelihoods(
        StudyRows rows,
        SiteStrata strata,
        double[] weights,
        double[] predictor,
        double[] risks,
        double[][] columns
    )
    {
        foreach (var (stratum, sets) in RiskSetsOf(rows, strata))
        {
            double[] Part(double[] values) => PartOf(values, stratum);
            yield return (stratum, new EfronLikelihood(sets, Part(weights), Part(predictor), Part(risks), Array.ConvertAll(columns, Part)));
        }
    }

    private static double[] PartOf(double[] values, int[]? stratum) => stratum is null ? values : ColumnMath.Gather(values, stratum);

    /// <summary>The risk sets of each of a site's strata, with its rows; null for all of them.</summary>
    public (int[]? Rows, RiskSets Sets)[] RiskSetsOf(StudyRows rows, SiteStrata strata)
    {
        var (times, events) = ValuesOf(rows);
        double[]? starts = StartsOf(rows);
        var groups = strata.Keys.Any() ? strata.Of(rows) : null;
        double[]? competing = Others is null ? null : BinaryOutcome.ValuesOf(rows, Others.Value.Competing);
        return rows.Prepared("risk sets", [times, events, starts, groups, competing], () =>
            groups is null ? [SetsOf(null)] : Array.ConvertAll(groups.Rows, SetsOf)
        );

        (int[]?, RiskSets) SetsOf(int[]? stratum)
        {
            double[] Part(double[] values) => PartOf(values, stratum);
            if (competing is not null)
            {
                return (stratum, new RiskSets(Part(times), Part(events), Part(competing), Part(rows[Others!.Value.Any])));
            }

            return (stratum, new RiskSets(Part(times), Part(events), starts is null ? null : Part(starts)));
        }
    }

    /// <summary>The ranges of equal values in sorted times.</summary>
    public static IEnumerable<(int First, int End)> Ties(double[] times)
    {
        for (int first = 0, end = 1; end <= times.Length; end++)
        {
            if (end == times.Length || times[end] != times[first])
            {
                yield return (first, end);
                first = end;
            }
        }
    }
}
