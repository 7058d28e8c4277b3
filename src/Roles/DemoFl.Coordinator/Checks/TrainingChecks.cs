using DemoFl.Learning;

namespace DemoFl.Coordinator.Checks;

/// <summary>A completed round of training or evaluation.</summary>
/// <param name="Parties">The contributing parties, in the order of their answers.</param>
/// <param name="Trained">The run's training rounds so far.</param>
/// <param name="IsLast">Whether no training follows.</param>
internal sealed record CheckedRound(
    RoundSpec Spec,
    IReadOnlyList<NodeId> Parties,
    TrainingState Before,
    SubjectStep Step,
    int Trained,
    bool IsLast
)
{
    public TrainingState After => (TrainingState)Step.State;

    public Judgement Metrics => Judgement.OfParties(Step.Totals);
}

/// <summary>
/// Finds likely mistakes in a training run, from the sums that the coordinator has anyway, and none under differential privacy.
/// One call at a time.
/// </summary>
internal sealed class TrainingChecks(Job job, IRoundSubject subject, Func<NodeId, string> nameOf)
{
    private readonly StandstillCheck _standstill = new(job);
    private readonly DirectionCheck _direction = new(job.Rules.Options);
    private readonly PercentCheck _percent = new(job);
    private readonly RobustRuleCheck _rule = new(nameOf);

    /// <summary>Reads a round's counters before the task takes them. The round may yet be repeated.</summary>
    public void OnSum(RoundOrder order, RoundSum sum)
    {
        if (Checked(order) is { } spec)
        {
            _standstill.OnSum(spec, sum);
        }
    }

    /// <summary>The findings of a round that is about to be committed, which may repeat earlier ones.</summary>
    /// <exception cref="UnusableSumException">The run's result would be wrong.</exception>
    public Diagnostic[] BeforeCommit(RoundOrder order, PartySet parties, SubjectState before, SubjectStep step, NextStep next)
    {
        if (
            Checked(order) is not { } spec
            || before is not TrainingState earlier
            || step.State is not TrainingState
            || subject.ProgressOf(step.State) is not { } progress
        )
        {
            return [];
        }

        bool isLast = next is NextStep.End or NextStep.Ask { Question: SubjectQuestion or TrainingQuestion { IfSkipped: NextStep.End } };
        var round = new CheckedRound(spec, [.. parties.Contributions.Select(c => c.Party)], earlier, step, progress.Done, isLast);
        _direction.Check(round);
        List<Diagnostic?> found = [_percent.Check(round)];

        // Evaluations, and all groups but the last, leave the model as it is.
        if (progress.Done > subject.ProgressOf(before)?.Done)
        {
            SettingChecks.RequireBuffers(job, round);
            found.AddRange(SettingChecks.Check(job, round));
            found.Add(_standstill.Check(round));
            if (job.Rule is not null)
            {
                found.AddRange(_rule.Check(round));
            }
        }

        return [.. found.OfType<Diagnostic>()];
    }

    /// <summary>Takes the last committed state of a run that was stopped or has failed.</summary>
    public Diagnostic? OnInterrupted(SubjectState state)
    {
        if (
            state is TrainingState { History: { IsLbfgs: true, HasConverged: false } }
            && subject.ProgressOf(state) is { Done: > 0 } progress
            && progress.Done < progress.Total
        )
        {
            return TrainingCodes.FitInterrupted.Of(
                "the fit was interrupted, so its last model may be a poor trial step of L-BFGS. Use best.safetensors, or resume the run"
            );
        }

        return null;
    }

    private RoundSpec? Checked(RoundOrder order) =>
        job.Rules.Noise is null && order is RoundSpec { Training.Stage: TrainingStage.Training } spec ? spec : null;
}
