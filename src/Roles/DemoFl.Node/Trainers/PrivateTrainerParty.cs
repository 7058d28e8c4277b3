using System.Runtime.InteropServices;
using DemoFl.Learning;

namespace DemoFl.Node.Trainers;

/// <summary>
/// Party side of <see cref="PrivateTrainerRun"/>. Per owner, the node clips the trainer's whole update. Per record, the trainer samples and
/// clips. The trainer's loss, accuracy and metrics stay on the node.
/// </summary>
internal sealed class PrivateTrainerParty(ExternalTrainer trainer, int dimension) : ITrainingSubject
{
    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        order.Length == dimension + 1 ? null : $"the model's answer has {dimension + 1} values, and the round asks for {order.Length}";

    /// <inheritdoc/>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var training = await FetchAsync(order, content, cancellation);
        return AnswerOf(order, await training(cancellation));
    }

    /// <inheritdoc/>
    public async Task<Func<CancellationToken, Task<LocalUpdate>>> FetchAsync(
        RoundOrder order,
        IRoundContent content,
        CancellationToken cancellation
    )
    {
        var model = await content.BytesAsync(cancellation);
        return model.Length == (long)dimension * sizeof(float)
            ? stop => TrainAsync(order, model, stop)
            : throw new NoAnswerException($"the round's model does not have the job's {dimension} parameters");
    }

    /// <inheritdoc/>
    public PartyAnswer AnswerOf(RoundOrder order, LocalUpdate update) =>
        new ExactAnswer(
            order.Noise!.Unit == PrivacyUnit.Record
                ? PrivateTrainerVectors.OfGradients(update.After, update.Result.SampleCount, order.Noise)
                : PrivateTrainerVectors.OfUpdate(update.After, order.Noise)
        );

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    /// <summary>The result holds the sum of gradients, or the difference W_i - W_t, in place of W_i.</summary>
    private async Task<LocalUpdate> TrainAsync(RoundOrder order, ReadOnlyMemory<byte> model, CancellationToken cancellation)
    {
        float[] values = MemoryMarshal.Cast<byte, float>(model.Span).ToArray();
        long rows = await trainer.AnswerPrivatelyAsync(values, order, cancellation);
        if (order.Noise!.Unit != PrivacyUnit.Record)
        {
            var start = MemoryMarshal.Cast<byte, float>(model.Span);
            for (int i = 0; i < values.Length; i++)
            {
                values[i] -= start[i];
            }
        }

        return new LocalUpdate
        {
            Before = default,
            OwnsBefore = false,
            After = values,
            Tensors = [],
            Result = new TrainingResult(rows, 0, 0, 0),
            HasValidationData = false,
        };
    }
}
