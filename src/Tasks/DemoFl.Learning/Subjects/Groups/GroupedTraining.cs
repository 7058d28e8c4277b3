using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Byzantine-robust training under secure aggregation, by median of means. The parties present at the start are assigned to permanent
/// groups. Each group trains in its own round, whose sum is revealed only if all its parties answer. A model step is the coordinate-wise
/// median of the group means, which is robust while most groups are honest. A group that permanently loses a party is dropped.
/// </summary>
/// <param name="training">The task that applies the aggregated step.</param>
/// <param name="rules">The job's rules, with the number of groups.</param>
/// <param name="patience">The time a party may be absent before its group is dropped.</param>
internal sealed class GroupedTraining(IRoundSubject training, CoordinatorRules rules, TimeSpan patience) : IRoundSubject
{
    private const string NoEvaluation =
        "under group-median the trainers' separate evaluation is never called, because a party answers only with its group";

    private static readonly AggregationRule Median = new(RuleKind.Median, 0);

    /// <summary>The model's tensors, to report which of them were clipped; or null.</summary>
    public ParameterLayout? Tensors { get; init; }

    /// <inheritdoc/>
    public string Name => training.Name;

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var current = GroupedState.Of(state);
        var next = training.Next(current.Training);
        if (AfterSkippedEvaluation(next) is { } skipped)
        {
            // A model before the final one is evaluated only for a comparison.
            if (skipped is not NextStep.End)
            {
                const string Remedy = "Leave best-by and patience out, and compare the checkpoints with the task evaluate";
                return new NextStep.End(false, $"{NoEvaluation}. {Remedy}");
            }

            next = skipped;
        }

        if (next is not NextStep.Ask { Question: TrainingQuestion { Stage: TrainingStage.Training } question })
        {
            return next;
        }

        if (current.Groups is null)
        {
            return new NextStep.Ask(
                new SubjectQuestion(new SubjectTerms(RollCall.Subject, state.Hash, RollCall.Length)) { TakesAll = true }
            );
        }

        return Ask(question, current, current.Groups);
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var current = GroupedState.Of(state);
        switch (order)
        {
            case SubjectOrder { Terms.Subject: RollCall.Subject }:
                return new SubjectStep(
                    After(current, current.Training, Deal(current, order.Participants), current.Means),
                    new RoundTotals(0, 0, 0, 0, 0)
                );
            case RoundSpec { Training.Stage: TrainingStage.Training } round:
                return Take(current, current.Groups!, round, sum);
            default:
                var step = training.Take(current.Training, order, sum);
                var after = (TrainingState)step.State;
                return step with
                {
                    State = After(
                        current,
                        after,
                        current.Groups is { } groups ? groups with { Steps = after.CommittedRounds } : null,
                        current.Means
                    ),
                };
        }
    }

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state) => training.ProgressOf(GroupedState.Of(state).Training);

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state)
    {
        // The model does not change between steps, so there is nothing to evaluate.
        var current = GroupedState.Of(state);
        return current.Means.IsEmpty ? training.Show(current.Training) : new SubjectReport();
    }

    /// <summary>The step that follows if this one is an evaluation round, which would sum over all groups; otherwise null.</summary>
    private static NextStep? AfterSkippedEvaluation(NextStep next) =>
        next is NextStep.Ask { Question: TrainingQuestion { IfSkipped: { } skipped } } ? skipped : null;

    private static GroupedState After(
        GroupedState before,
        TrainingState training,
        TrainingGroups? groups,
        ImmutableDictionary<int, OpenUpdate?> means
    ) => new(training, groups, before.CommittedRounds + 1, means);

    private TrainingGroups Deal(GroupedState current, ImmutableArray<NodeId> parties) =>
        parties.Length >= rules.Groups * rules.KMin
            ? new TrainingGroups(TrainingGroups.Deal(parties, rules.Groups, rules.Training.Seed), current.Training.CommittedRounds)
            : throw new UnusableSumException(
                $"{parties.Length} parties are connected, and {rules.Groups} groups of {rules.KMin} need {rules.Groups * rules.KMin}"
            );

    /// <summary>
    /// Asks the groups in turn, skipping any with an absent party. If the last is skipped, the first is asked again, because only a
    /// completed round triggers a step.
    /// </summary>
    private NextStep Ask(TrainingQuestion question, GroupedState current, TrainingGroups groups)
    {
        var end = new NextStep.End(
            groups.Steps > rules.StatisticsRounds,
            $"fewer than {TrainingGroups.Fewest} groups have all of their parties; training stopped after {groups.Steps - rules.StatisticsRounds} rounds"
        );
        if (groups.Whole.Count() < TrainingGroups.Fewest)
        {
            return end;
        }

        // Built from the end, because each step names the one that follows if its group is absent.
        int[] summed = current.Means.Count >= TrainingGroups.Fewest ? [.. current.Means.Keys.Order()] : [];
        NextStep step = end;
        foreach (int group in current.Awaited.Concat(summed).Reverse())
        {
            var ifAbsent = new Abandonment(patience, step);
            step = new NextStep.Ask(question with { Exactly = groups.PartiesOf(group), Without = ifAbsent });
        }

        return step;
    }

    private SubjectStep Take(GroupedState current, TrainingGroups groups, RoundSpec round, RoundSum sum)
    {
        int asked = groups.Whole.First(group => groups.PartiesOf(group).SequenceEqual(round.Participants));
        var (mean, totals) = MeanOf(round, sum);
        var clipping = ClippingReport.Of(round, sum, totals, Tensors);
        int[] lost = [.. current.Awaited.TakeWhile(group => group != asked)];
        var notice =
            lost.Length == 0
                ? null
                : new CoordinatorEvent.GroupsLost(
                    [.. lost.SelectMany(group => groups.PartiesOf(group))],
                    groups.Whole.Count() - lost.Length
                );
        groups = lost.Aggregate(groups, (left, group) => left.Without(group));

        var next = After(current, current.Training, groups, current.Means.SetItem(asked, mean));
        if (next.Awaited.Any())
        {
            return new SubjectStep(next, totals) { Notice = notice, Clipping = clipping };
        }

        OpenUpdate[] means = [.. next.Means.Values.OfType<OpenUpdate>()];
        if (means.Length == 0)
        {
            throw new UnusableSumException("no group produced a valid sum");
        }

        var median = new AggregatedStep(
            Median.Of([.. means.Select(m => m.Vector)]),
            [.. means.Select(m => m.Lanes)],
            round.Encoding.MaxSampleCount
        )
        {
            UnheardValidators = TrainingLanes.Of(round, sum).UnheardValidators,
        };
        var step = training.Take(current.Training, round, new RoundSum(round.Participants.Length, null, null, [median]));
        var after = (TrainingState)step.State;
        if (AfterSkippedEvaluation(training.Next(after)) is NextStep.End)
        {
            var skipped = EvaluationCodes.EvaluationSkipped.Of($"{NoEvaluation}. Measure the final model with the task evaluate");
            step = step with { Diagnostics = [.. step.Diagnostics, skipped] };
        }

        return step with
        {
            State = After(current, after, groups with { Steps = after.CommittedRounds }, ImmutableDictionary<int, OpenUpdate?>.Empty),
            Notice = notice,
            Clipping = clipping,
        };
    }

    /// <summary>A group's mean update, weighted by example counts; null if a poisoned update has invalidated the sum.</summary>
    private static (OpenUpdate? Mean, RoundTotals Totals) MeanOf(RoundSpec round, RoundSum sum)
    {
        float[] mean = new float[round.Length];
        try
        {
            var totals = WeightedMean.Add(round, sum, mean);
            return (
                OpenUpdate.Of(
                    mean,
                    new Sharing.Lanes(totals.SampleCount, totals.Clipped, totals.LossSum, totals.Correct, totals.Evaluated)
                ),
                totals
            );
        }
        catch (UnusableSumException)
        {
            return (null, new RoundTotals(0, 0, 0, 0, 0));
        }
    }
}
