using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Differentially private training of an external model, coordinator side. Per record, a round is one step of DP-SGD (Abadi et al. 2016).
/// Per owner, it is one round of DP-FedAvg with equal weights (McMahan et al. 2018).
/// </summary>
/// <param name="rules">The job's rules, with noise parameters.</param>
internal sealed class PrivateTrainerRun(CoordinatorRules rules) : IRoundSubject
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
        float[] moments = current.Moments?.Values.ToArray() ?? [];
        var model = TrainingRun.Changed(current, parameters => Step(delta, parameters, moments));
        var next = current.Moments is { } before ? new Moments(before.Layout, moments) : null;
        return new SubjectStep(
            new TrainingState(model, current.CommittedRounds + 1, current.Clip, next, judged: null),
            new RoundTotals(0, 0, 0, 0, 0)
        );
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => new();

    private void Step(float[] delta, Span<float> parameters, float[] moments)
    {
        if (Moments.OptimizerOf(rules.Training.Server) is not { } optimizer)
        {
            for (int i = 0; i < parameters.Length; i++)
            {
                parameters[i] += delta[i];
            }

            return;
        }

        try
        {
            optimizer.Step(delta, parameters, moments);
        }
        catch (ArithmeticException e)
        {
            throw new UnusableSumException(e.Message);
        }
    }
}
