using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Differentially private training, coordinator side. Each round reveals only the row count and a sum of clipped vectors, to which every
/// leader has added noise. The run ends after the number of rounds that the noise was calibrated for, including aborted ones.
/// </summary>
/// <param name="rules">The job's rules, with noise parameters.</param>
/// <param name="model">The model architecture.</param>
/// <param name="heldOut">The server's own evaluation rows, or null.</param>
internal sealed class PrivateTraining(CoordinatorRules rules, Model model, Dataset? heldOut = null) : IRoundSubject
{
    /// <summary>The task name of its rounds.</summary>
    public const string Subject = "private-training";

    private readonly NoiseTerms _terms = rules.Noise!;
    private readonly PrivateRounds _rounds = new(model, rules.Noise!);
    private readonly ModelSelection _evaluator = new(rules, model, heldOut);

    /// <inheritdoc/>
    public string Name => "training";

    /// <summary>The initial parameters: random, or zeros for a linear model, whose loss is convex.</summary>
    public static float[] Start(Model model, ulong seed) =>
        model.Layers is [DenseLayer] ? new float[model.Layout.Length] : model.Initialise(seed);

    /// <inheritdoc/>
    public NextStep Next(SubjectState state) => Next(state, Subject, _rounds.Length, _terms);

    /// <summary>Requests rounds until those that the noise was calibrated for are used up.</summary>
    internal static NextStep Next(SubjectState state, string subject, int length, NoiseTerms terms)
    {
        int committed = ((TrainingState)state).CommittedRounds;
        string rounds = committed == 1 ? "1 round committed" : $"{committed} rounds committed";
        return committed >= terms.Rounds
            ? new NextStep.End(true, rounds)
            : new NextStep.Ask(
                new SubjectQuestion(new SubjectTerms(subject, state.Hash, length) { Noise = terms })
                {
                    Until = new Expiry(
                        new Round((ulong)terms.Rounds),
                        new NextStep.End(committed > 0, $"{rounds}; {terms.Rounds - committed} were aborted but still spent privacy budget")
                    ),
                }
            );
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var current = (TrainingState)state;
        var next = ModelStep.Apply(current, model.Layout, parameters =>
            _rounds.Take(order.Round, sum.Integers(), rules.Training.LearningRate, rules.EffectiveLeaders, parameters)
        );
        return new SubjectStep(
            new TrainingState(next, current.CommittedRounds + 1, current.Clip, current.Moments, judged: null),
            new RoundTotals(0, 0, 0, 0, 0)
        );
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => heldOut is null ? new SubjectReport() : _evaluator.Show((TrainingState)state);

    TaskProgress? IRoundSubject.ProgressOf(SubjectState state) => new(((TrainingState)state).CommittedRounds, _terms.Rounds);
}
