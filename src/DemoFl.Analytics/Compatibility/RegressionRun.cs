using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Fits an unpenalised generalised linear model over all parties' datasets, with the coefficients and standard errors of a pooled fit.
/// Noisy counts come first, so that rare categories get no coefficient of their own.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RegressionRun : IRoundSubject
{
    /// <summary>The task's name, by which owners allow it.</summary>
    public const string Subject = "regression";

    /// <summary>The typical number of rounds without dry runs: two for setup and six Newton iterations.</summary>
    public const int Rounds = 2 + 6;

    /// <inheritdoc/>
    public string Name => Subject;

    /// <summary>Creates the initial state.</summary>
    /// <param name="schema">The columns and the target.</param>
    /// <param name="columns">The names of the predictors; null for all.</param>
    /// <param name="family">The distribution family; null for the default of the target's type.</param>
    /// <param name="least">The minimum row count m.</param>
    /// <exception cref="ArgumentException">The schema, columns and family are incompatible.</exception>
    public static SubjectState Begin(
        TableSchema schema,
        IReadOnlyList<string>? columns = null,
        RegressionFamily? family = null,
        int least = SmallestCount.Usual
    ) => RegressionState.Of(TargetRegression.QuestionOf(schema, columns, family, least)).ToState();

    /// <summary>The maximum answer length of any round.</summary>
    /// <param name="begin">The state returned by <see cref="Begin"/>.</param>
    public static int LongestAnswer(SubjectState begin)
    {
        var first = Release3Regression.In(begin.Content);
        int width = Math.Min(RegressionPlan.MaxCoefficients, 1 + first.Plan.Terms.Sum(term => Math.Max(1, term.Levels.Length)));
        return Math.Max(first.Round.Words, ExactSum.Words * (3 + width) * (1 + width));
    }

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var run = Release3Regression.In(state.Content);
        var level = run.State.Level;
        string[] parties = run.State.Parties;
        if (run.State.Stage == RegressionStage.Done)
        {
            return new NextStep.End(run.State.Refusal is null, run.State.Refusal ?? $"{run.State.Scales[0]} rows used");
        }

        if (run.State.AwaitsDryRun())
        {
            return new NextStep.Ask(QueryLevels.DryRun(Subject, level, state, run.Round.Words, parties));
        }

        string subject = QueryLevels.SubjectOf(Subject, level);
        return new NextStep.Ask(QueryLevels.Question(subject, state, run.Round.Words, parties));
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var before = RegressionState.In(state.Content);
        var next = before with { Parties = QueryLevels.PartiesOf(order, sum) };
        next =
            before.AwaitsDryRun() && Declarations.Of(order).Level is { } level
                ? next with
                {
                    Level = level,
                    NeedsCheck = false,
                }
                : new Release3Regression(next).After(sum.Integers());
        return new SubjectStep(next.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => new();
}
