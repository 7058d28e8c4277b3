using System.Runtime.InteropServices;
using DemoFl.Learning;

namespace DemoFl.Node.Trainers;

/// <summary>
/// Party side of <see cref="PrivateTrainerRun"/>. Per owner, the node clips the trainer's whole update. Per record, the trainer samples and
/// clips. The trainer's loss, accuracy and metrics stay on the node.
/// </summary>
internal sealed class PrivateTrainerParty(ExternalTrainer trainer, int dimension) : IPartySubject
{
    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        order.Length == dimension + 1 ? null : $"the model's answer has {dimension + 1} values, and the round asks for {order.Length}";

    /// <inheritdoc/>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var (terms, model) = (order.Noise!, await content.BytesAsync(cancellation));
        if (model.Length != (long)dimension * sizeof(float))
        {
            throw new NoAnswerException($"the round's model does not have the job's {dimension} parameters");
        }

        float[] values = MemoryMarshal.Cast<byte, float>(model.Span).ToArray();
        long rows = await trainer.AnswerPrivatelyAsync(values, order, cancellation);
        if (terms.Unit == PrivacyUnit.Record)
        {
            return new ExactAnswer(PrivateTrainerVectors.OfGradients(values, rows, terms));
        }

        var start = MemoryMarshal.Cast<byte, float>(model.Span);
        for (int i = 0; i < values.Length; i++)
        {
            values[i] -= start[i];
        }

        return new ExactAnswer(PrivateTrainerVectors.OfUpdate(values, terms));
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
}
