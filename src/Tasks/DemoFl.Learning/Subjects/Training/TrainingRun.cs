using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// The training task, coordinator side: <see cref="ColumnScales"/> if the job standardises its columns, then
/// <see cref="FederatedAveraging"/>.
/// </summary>
/// <param name="rules">The job's rules, with the run's id.</param>
/// <param name="model">The model architecture; null if only the nodes' trainers know it.</param>
/// <param name="heldOut">The evaluation dataset, or null.</param>
internal sealed class TrainingRun(CoordinatorRules rules, Model? model = null, Dataset? heldOut = null) : IRoundSubject
{
    /// <summary>A custom strategy; null for federated averaging or the job's server optimiser.</summary>
    public IStrategy? Strategy { get; init; }

    /// <summary>The model's tensors; required if the rules have <see cref="CoordinatorRules.Options"/>.</summary>
    public ParameterLayout? Tensors { get; init; } = model?.Layout;

    /// <inheritdoc/>
    public string Name => "training";

    private FederatedAveraging Averaging => new(rules, model, heldOut, Tensors) { Strategy = Strategy };

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var current = (TrainingState)state;
        var next = TrainingSchedule.After(rules, current.CommittedRounds, current.Hash, current.Clip.Clip, current.Judged, current.History);
        next = MetricContributors.AddTo(next, current, rules);
        return Strategy is null ? next : StrategyMemory.Weigh(next, state);
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var current = (TrainingState)state;
        var spec = (RoundSpec)order;
        return spec.Training.Stage == TrainingStage.Training
            ? Averaging.Take(current, spec, sum)
            : ColumnScales.Take(current, spec, sum, rules, Tensors);
    }

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state) => ((TrainingState)state).ProgressUnder(rules);

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state)
    {
        // During the standardisation rounds the model is untrained, so it is not evaluated.
        var current = (TrainingState)state;
        return current.CommittedRounds > rules.StatisticsRounds ? Averaging.Show(current) : new SubjectReport();
    }
}
