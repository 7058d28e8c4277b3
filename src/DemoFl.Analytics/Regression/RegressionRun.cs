using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Fits an unpenalised generalised linear model over all parties' datasets, with the coefficients and standard errors of a pooled fit.
/// Noisy counts come first, so that rare categories get no coefficient of their own.
/// </summary>
public sealed class RegressionRun : IRoundSubject
{
    /// <summary>The task's name, by which owners allow it.</summary>
    public const string Subject = "regression";

    /// <summary>The typical number of rounds without dry runs: two for setup and six Newton iterations.</summary>
    public const int Rounds = 2 + 6;

    /// <inheritdoc/>
    public string Name => QueryLevels.SubjectOf(Subject, Level);

    /// <summary>The level that the job names, as in its first state; null for strict with a fallback to release 2.</summary>
    internal ProtectionLevel? Level { get; init; }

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
    )
    {
        var target = schema.Target is { } index
            ? schema.Fields[index]
            : throw new ArgumentException("The schema has no target; name the column that is to be explained by \"target\".");
        int[] usable = [.. schema.Inputs.Where(field => RegressionTerm.Of(schema, field).Any())];
        if (columns?.FirstOrDefault(name => Array.TrueForAll(usable, field => schema.Fields[field].Name != name)) is { } unknown)
        {
            throw new ArgumentException(
                $"'{unknown}' is no input that a regression can use; the schema has {string.Join(", ", usable.Select(field => schema.Fields[field].Name))}."
            );
        }

        int[] inputs = [.. usable.Where(field => columns?.Contains(schema.Fields[field].Name) ?? true)];
        var spread = family ?? (target.HasLevels ? RegressionFamily.Binomial : RegressionFamily.Gaussian);
        return inputs.Length == 0
                ? throw new ArgumentException("The schema has no input for a regression: numbers, categories, yes or no, parts of dates.")
            : (spread == RegressionFamily.Binomial) != target.HasLevels || (target.HasLevels && target.Levels.Length != 2)
                ? throw new ArgumentException(
                    $"The family {spread.ToString().ToLowerInvariant()} is for {(spread == RegressionFamily.Binomial ? "two categories" : "numbers")}, and the target '{target.Name}' has {(target.HasLevels ? $"{target.Levels.Length} categories" : "numbers")}."
                )
            : new RegressionState(schema.ToJson(), inputs, spread, least).ToState();
    }

    /// <summary>The maximum answer length of any round.</summary>
    /// <param name="begin">The state returned by <see cref="Begin"/>.</param>
    public static int LongestAnswer(SubjectState begin)
    {
        var plan = new RegressionPlan(RegressionState.In(begin.Content));
        int width = Math.Min(RegressionPlan.MaxCoefficients, 1 + plan.Terms.Sum(term => Math.Max(1, term.Levels.Length)));
        return Math.Max(plan.Length, ExactSum.Words * (3 + width) * (1 + width));
    }

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var plan = new RegressionPlan(RegressionState.In(state.Content));
        var (level, parties) = (plan.State.Level, plan.State.Parties);
        return plan.State.Stage != RegressionStage.Done
                ? new NextStep.Ask(
                    parties is [] || plan.State.NeedsCheck
                        ? QueryLevels.DryRun(Subject, level, state, plan.Length, parties)
                        : QueryLevels.Question(QueryLevels.SubjectOf(Subject, level), state, plan.Length, parties)
                )
            : plan.State.Refusal is { } refusal ? new NextStep.End(false, refusal)
            : new NextStep.End(true, $"{plan.State.Scales[RegressionPlan.Used]} rows used");
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var plan = new RegressionPlan(RegressionState.In(state.Content));
        if (sum.Parties != order.Participants.Length)
        {
            throw new UnusableSumException(
                $"{order.Participants.Length - sum.Parties} of its parties did not answer, and all rounds of a query need the same parties"
            );
        }

        if ((plan.State.Parties is [] || plan.State.NeedsCheck) && QueryLevels.Of(order) is { } level)
        {
            var accepted = plan.State with { Level = level, Parties = QueryLevels.PartiesOf(order), NeedsCheck = false };
            return new SubjectStep(accepted.ToState(), new RoundTotals(0, 0, 0, 0, 0));
        }

        long[] answer = sum.Integers();
        if (plan.State is { Stage: RegressionStage.Sizes, Level: ProtectionLevel.Audited })
        {
            RegressionCounts.Censor(plan, answer);
        }

        var next = plan.State.Stage switch
        {
            RegressionStage.Sizes => AfterSizes(
                plan.State with
                {
                    Stage = RegressionStage.Scales,
                    Parties = QueryLevels.PartiesOf(order),
                    Sizes = answer,
                }
            ),
            RegressionStage.Scales => AfterScales(plan.State with { Scales = answer }),
            _ => NewtonStep.After(plan, answer),
        };
        if (next.Stage != RegressionStage.Done && new RegressionPlan(next).Refusal is { } refusal)
        {
            next = next with { Stage = RegressionStage.Done, Refusal = refusal };
        }

        next = next with { NeedsCheck = next is { Stage: RegressionStage.Scales, Level: ProtectionLevel.Strict } };
        return new SubjectStep(next.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => new();

    /// <summary>
    /// Requests a new row selection and a recount if categories are rare even when merged, or only a few rows are incomplete.
    /// </summary>
    private static RegressionState AfterSizes(RegressionState state)
    {
        if (state.IsRecount || state.Level == ProtectionLevel.Audited)
        {
            return state;
        }

        var plan = new RegressionPlan(state);
        int[][] barred = [.. plan.Terms.SkipLast(1).Select((term, i) => term.HasLevels ? plan.LevelsOf(i).Barred.ToArray() : [])];
        int levels = barred.Sum(b => b.Length);
        long rows = barred.Select((b, i) => b.Sum(level => state.Sizes[plan.Sizes[i].Start.Value + level])).Sum();
        bool areNearlyAll = !plan.Least.IsReachedBy(rows + state.Sizes[RegressionPlan.Incomplete], 1 + levels),
            areAll = levels == 0 && state.Sizes[RegressionPlan.AnyIncomplete] == 0;
        var next = state with { AreNearlyAllUsed = areNearlyAll };
        return areAll || (levels == 0 && !areNearlyAll)
            ? next
            : next with
            {
                Stage = RegressionStage.Sizes,
                Sizes = [],
                IsRecount = true,
                Barred = levels > 0 ? barred : [],
                BarredRows = Math.Max(0, rows),
            };
    }

    /// <summary>Starts Newton's method at the intercept-only model.</summary>
    private static RegressionState AfterScales(RegressionState state)
    {
        var plan = new RegressionPlan(state);
        double[] coefficients = new double[plan.Width];
        coefficients[0] = RowFit.EffectsOf(state.Family, new RegressionScales(plan).TargetMean);
        return state with { Stage = RegressionStage.Steps, Coefficients = coefficients };
    }
}
