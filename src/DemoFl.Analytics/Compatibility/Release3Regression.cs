using DemoFl.Analytics.Output;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>
/// The regression engine of releases 2 and 3: a state machine over <see cref="RegressionState"/>, which keeps only the latest iterate.
/// It translates that state to and from the types of <see cref="TargetRegression"/>.
/// </summary>
internal sealed class Release3Regression
{
    private readonly RegressionScales? _scales;
    private readonly NewtonFit? _fit;

    /// <exception cref="InvalidDataException">The state is inconsistent.</exception>
    public Release3Regression(RegressionState state)
    {
        State = state;
        Plan = new RegressionPlan(state.ToQuestion(), state.ToScreening());
        var moments = new RegressionScales.Moments(Plan);
        bool isFinite = Array.TrueForAll(state.Coefficients, double.IsFinite);
        if (Plan.IsCounted && state.Scales.Length == moments.Words && state.Coefficients.Length == Plan.Width && isFinite)
        {
            _scales = new RegressionScales(Plan, moments.Decode(state.Scales));
            var fit = _scales.Begin();
            _fit = fit;
            fit.Coefficients = state.Coefficients;
            fit.Accepted = state.Before is [] ? null : state.Before;
            fit.Steps = state.Steps;
            fit.Deviance = state.Deviance;
            fit.FirstDeviance = state.NullDeviance;
            fit.Covariance = state.Covariance is [] ? null : state.Covariance;
        }

        Round = state.Stage switch
        {
            RegressionStage.Sizes => new RegressionCounts(Plan),
            _ when !Plan.IsCounted => throw RegressionPlan.Invalid(),
            RegressionStage.Scales => moments,
            _ when _fit is null && (state.Stage == RegressionStage.Steps || state.Refusal is null) => throw RegressionPlan.Invalid(),
            _ => new Iteration(new StudyRound.Reals(LikelihoodSums.LengthOf(Plan.Width), SumsAtIterate)),
        };
    }

    public RegressionState State { get; }

    public RegressionPlan Plan { get; }

    /// <summary>The next round other than a dry run.</summary>
    public StudyRound Round { get; }

    /// <summary>The reason to refuse that round, or null. Release 2 compared only the exact row count with the coefficients.</summary>
    public string? Refusal =>
        State.Stage switch
        {
            RegressionStage.Sizes => null,
            RegressionStage.Scales => Plan.Refusal ?? (Plan.Screening.Level == Protection.Release2 ? null : Plan.RefusalByCounts),
            _ => Plan.Refusal ?? _scales?.Refusal,
        };

    /// <summary>The model; null unless the run has succeeded.</summary>
    public Regression? Fitted => State is { Stage: RegressionStage.Done, Refusal: null } ? Regression.Of(_scales!, _fit!) : null;

    public static Release3Regression In(ReadOnlyMemory<byte> content) => new(RegressionState.In(content));

    public TaskResult ToResult() =>
        RegressionResult.Of(Fitted ?? throw RegressionPlan.Invalid(), Plan, State.Level.ToProtection(), State.Parties.Length);

    /// <summary>The state after the aggregate of <see cref="Round"/>. Call it once.</summary>
    public RegressionState After(long[] sum)
    {
        double[] values = Round.Decode(sum);
        var next = State.Stage switch
        {
            RegressionStage.Sizes => State.With(Plan.After(values).Screening),
            RegressionStage.Scales => State with
            {
                Stage = RegressionStage.Steps,
                Scales = sum,
                Coefficients = new RegressionScales(Plan, values).Begin().Coefficients,
            },
            _ => AfterStep(_fit!, values),
        };
        return next.Stage != RegressionStage.Done && new Release3Regression(next).Refusal is { } refusal
            ? next.Refused(refusal)
            : next with
            {
                NeedsCheck = next is { Stage: RegressionStage.Scales, Level: ProtectionLevel.Strict },
            };
    }

    /// <summary>A site's sums for a Newton step; null if one row dominates their weights.</summary>
    private double[]? SumsAtIterate(StudyRows rows)
    {
        var sums = _scales!.SumsOf(rows, _fit!);
        return sums.Weights.AreDominated(Plan.Question.MinRows) ? null : sums.Values;
    }

    private RegressionState AfterStep(NewtonFit fit, double[] values)
    {
        try
        {
            fit.Step(new LikelihoodSums(Plan.Width, values));
        }
        catch (StudyRefusal refusal)
        {
            return State.Refused(refusal.Message);
        }

        var next = State with
        {
            Steps = fit.Steps,
            Coefficients = fit.Coefficients,
            Deviance = fit.Deviance,
            NullDeviance = fit.FirstDeviance,
        };
        if (fit.Covariance is { } covariance)
        {
            return next with { Stage = RegressionStage.Done, Before = [], Covariance = covariance };
        }

        if (fit.Steps < NewtonFit.MaxSteps)
        {
            return next with { Before = fit.Accepted! };
        }

        return next.Refused(fit.Divergence.Message);
    }

    /// <summary>These iterations lack the first word, by which a party withholds its sums. The party refuses instead.</summary>
    private sealed record Iteration(StudyRound.Reals Sums) : StudyRound(Sums.Values, IsExact: true)
    {
        public override int Words => Sums.Words - 1;

        public override long[] Answer(StudyRows rows) =>
            Sums.Answer(rows) is [0, .. var words]
                ? words
                : throw new NoAnswerException(
                    "one of its rows dominates the regression weights, and the sums would expose it; leave out columns with outliers"
                );

        public override double[] Decode(long[] sum) => Sums.Decode([0, .. sum]);
    }
}
