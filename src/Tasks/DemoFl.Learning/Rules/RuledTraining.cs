using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Robust training in the aggregation mode without privacy, where the coordinator sees individual updates. An aggregation rule combines
/// them, and the result is applied as if one party had sent it. Invalid updates are dropped; all others have equal weight, whatever example
/// count they claim.
/// </summary>
/// <param name="training">The task that applies the aggregated step.</param>
/// <param name="rule">The aggregation rule.</param>
internal sealed class RuledTraining(IRoundSubject training, IUpdateRule rule) : IRoundSubject
{
    /// <inheritdoc/>
    public string Name => training.Name;

    /// <inheritdoc/>
    public NextStep Next(SubjectState state) => training.Next(state);

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        if (order is not RoundSpec round)
        {
            return training.Take(state, order, sum);
        }

        if (round.Purpose == RoundPurpose.Evaluation)
        {
            return training.Take(state, order, sum with { Answers = [.. sum.Answers.Where(answer => answer is not CorruptAnswer)] });
        }

        OpenUpdate?[] updates = [.. sum.Answers.Select(answer => OpenUpdate.Read(answer, round))];
        int[] valid = [.. Enumerable.Range(0, updates.Length).Where(i => updates[i] is not null)];
        if (valid.Length == 0)
        {
            throw new UnusableSumException("no party sent a valid update");
        }

        var outcome = rule.Of([.. valid.Select(i => updates[i]!.Vector)], (TrainingState)state, round);
        int[] included = [.. valid.Where((_, position) => !outcome.LeftOut.Contains(position))];
        var aggregate = new AggregatedStep(outcome, [.. included.Select(i => updates[i]!.Lanes)], round.Encoding.MaxSampleCount)
        {
            UnheardValidators = TrainingLanes.Of(round, valid.Select(i => sum.Answers[i])).UnheardValidators,
        };
        var step = training.Take(state, order, sum with { Answers = [aggregate] });
        return step with { Excluded = [.. valid.Except(included).Where(i => IsUnlike(updates[i]!, outcome))] };
    }

    /// <summary>Whether an update's distance from the aggregate exceeds the aggregate's L2 norm.</summary>
    private static bool IsUnlike(OpenUpdate update, RuleOutcome outcome)
    {
        double excess = 0;
        for (int i = 0; i < outcome.Sum.Length; i++)
        {
            // |u - a|^2 - |a|^2
            excess += update.Vector[i] * (update.Vector[i] - (2.0 * outcome.Sum[i] / outcome.Count));
        }

        return excess > 0;
    }

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state) => training.ProgressOf(state);

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => training.Show(state);
}
