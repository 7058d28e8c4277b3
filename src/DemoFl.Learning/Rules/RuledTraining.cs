using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Robust training in the aggregation mode without privacy, where the coordinator sees individual updates. An aggregation rule combines
/// them, and the result is applied as if one party had sent it. Invalid updates are dropped; all others have equal weight, whatever example
/// count they claim.
/// </summary>
/// <param name="training">The task that applies the aggregated step.</param>
/// <param name="rule">The aggregation rule.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RuledTraining(IRoundSubject training, IUpdateRule rule) : IRoundSubject
{
    /// <inheritdoc/>
    public string Name => training.Name;

    /// <inheritdoc/>
    public NextStep Next(SubjectState state) => training.Next(state);

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) =>
        training.Take(
            state,
            order,
            order is RoundSpec round ? sum with { Answers = [StepOf((TrainingState)state, round, sum.Answers)] } : sum
        );

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state) => training.ProgressOf(state);

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state) => training.Show(state);

    private AggregatedStep StepOf(TrainingState state, RoundSpec round, IReadOnlyList<IOpenAnswer> answers)
    {
        OpenUpdate[] updates = [.. answers.Select(answer => OpenUpdate.Read(answer, round)).OfType<OpenUpdate>()];
        if (updates.Length == 0)
        {
            throw new UnusableSumException("no party sent a valid update");
        }

        var outcome = rule.Of([.. updates.Select(update => update.Vector)], state, round);
        return new AggregatedStep(
            outcome,
            [.. updates.Where((_, i) => !outcome.LeftOut.Contains(i)).Select(update => update.Lanes)],
            round.Encoding.MaxSampleCount
        );
    }
}
