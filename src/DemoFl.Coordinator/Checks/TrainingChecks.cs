using DemoFl.Learning;
using DemoFl.Relay;

namespace DemoFl.Coordinator.Checks;

/// <summary>A committed round of training or evaluation.</summary>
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
/// Warns the analyst of likely mistakes in a training run, from the sums that the coordinator has anyway. Each warning is given once by a
/// coordinator, and none under differential privacy. One call at a time.
/// </summary>
internal sealed class TrainingChecks(Job job, IRoundSubject subject, IRunObserver observer, Func<NodeId, string> nameOf)
{
    /// <summary>The warning of an L-BFGS run that ends between two steps. The report drops it once the run has succeeded.</summary>
    public const string TrialStep =
        "the fit was interrupted, so its last model may be a poor trial step of L-BFGS. Use best.safetensors, or resume the run";

    private readonly HashSet<string> _given = [];
    private readonly StandstillCheck _standstill = new(job);
    private readonly DirectionCheck _direction = new(job.Rules.Options);
    private readonly PercentCheck _percent = new(job);
    private readonly ExposureCheck _exposure = new(job);
    private readonly RobustRuleCheck _rule = new(nameOf);

    /// <summary>Reads a round's counters before the task takes them. The round may yet be repeated.</summary>
    public void OnSum(RoundOrder order, RoundSum sum)
    {
        if (Checked(order) is { } spec)
        {
            _standstill.OnSum(spec, sum);
            _exposure.OnSum(spec, sum);
        }
    }

    public void OnCommit(RoundOrder order, PartySet parties, SubjectState before, SubjectStep step, NextStep next)
    {
        if (
            Checked(order) is not { } spec
            || before is not TrainingState earlier
            || step.State is not TrainingState
            || subject.ProgressOf(step.State) is not { } progress
        )
        {
            return;
        }

        bool isLast = next is NextStep.End or NextStep.Ask { Question: SubjectQuestion or TrainingQuestion { IfSkipped: NextStep.End } };
        var round = new CheckedRound(spec, [.. parties.Contributions.Select(c => c.Party)], earlier, step, progress.Done, isLast);
        Warn(step.Warning, _direction.Check(round), _percent.Check(round));
        Warn(_exposure.Check(round));

        // Evaluations, and all groups but the last, leave the model as it is.
        if (progress.Done > subject.ProgressOf(before)?.Done)
        {
            Warn(SettingChecks.Check(job, round));
            Warn(_standstill.Check(round));
            Warn(job.Rule is null ? [] : _rule.Check(round));
        }
    }

    /// <summary>Takes the last committed state of a run that was stopped or has failed.</summary>
    public void OnInterrupted(SubjectState state)
    {
        if (
            state is TrainingState { History: { IsLbfgs: true, HasConverged: false } }
            && subject.ProgressOf(state) is { Done: > 0 } progress
            && progress.Done < progress.Total
        )
        {
            Warn(TrialStep);
        }
    }

    /// <summary>Reports each reason that is not null, unless it has been reported.</summary>
    public void Warn(params IEnumerable<string?> reasons)
    {
        foreach (string? reason in reasons)
        {
            if (reason is not null && _given.Add(reason))
            {
                observer.On(new CoordinatorEvent.Warning(reason));
            }
        }
    }

    private RoundSpec? Checked(RoundOrder order) =>
        job.Rules.Noise is null && order is RoundSpec { Training.Stage: TrainingStage.Training } spec ? spec : null;
}
