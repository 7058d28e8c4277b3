using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Differentially private training of an external model, coordinator side. Per record, a round is one step of DP-SGD (Abadi et al. 2016).
/// Per owner, it is one round of DP-FedAvg with equal weights (McMahan et al. 2018).
/// </summary>
/// <param name="rules">The job's rules, with noise parameters.</param>
/// <param name="layout">The model's tensors.</param>
internal sealed class PrivateTrainerRun(CoordinatorRules rules, ParameterLayout layout) : IRoundSubject
{
    private readonly NoiseTerms _terms = rules.Noise!;

    /// <inheritdoc/>
    public string Name => Declarations.Training;

    /// <inheritdoc/>
    public NextStep Next(SubjectState state) =>
        PrivateTraining.Next(state, TrainingDeclarations.PrivateTrainer.Subject, rules.Training.Dimension + 1, _terms);

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var current = (TrainingState)state;
        float[] delta = PrivateTrainerVectors.Mean(
            sum.Integers(),
            _terms,
            _terms.Unit == PrivacyUnit.Owner ? 1 : -rules.Training.LearningRate
        );
        var (model, moments) = ModelStep.Add(current, layout, rules.Training.Server, delta);
        return new SubjectStep(
            new TrainingState(model, current.CommittedRounds + 1, current.Clip, moments, judged: null),
            new RoundTotals(0, 0, 0, 0, 0)
        );
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => new();

    public TaskProgress? ProgressOf(SubjectState state) => new(((TrainingState)state).CommittedRounds, _terms.Rounds);
}
