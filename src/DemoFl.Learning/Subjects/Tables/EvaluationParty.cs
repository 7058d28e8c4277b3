using System.Runtime.InteropServices;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Party side of the federated evaluation of a run's final model.</summary>
/// <param name="task">The learning task.</param>
/// <param name="model">The job's model specification.</param>
/// <param name="heldOut">The party's held-out rows; may be empty.</param>
public sealed class EvaluationParty(TableTask task, string model, Dataset heldOut) : IPartySubject
{
    private readonly Model _model = task.Build(model);
    private readonly FederatedMetrics _measures = new(task.Objective);

    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        _measures.LengthOf(MethodOf(order)) is var length && (order.RingBits, order.Length) == (64, length)
            ? null
            : $"evaluation needs {length} sums of 64 bits, and the round asks for {order.Length} of {order.RingBits}";

    /// <inheritdoc/>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var bytes = await content.BytesAsync(cancellation);
        return new ExactAnswer(
            await HeavyWork.OnThreadOfItsOwn(() =>
                _measures.Measure(MethodOf(order), _model, MemoryMarshal.Cast<byte, float>(bytes.Span), heldOut, cancellation)
            )
        );
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private TableMethod MethodOf(RoundOrder order) =>
        order.Length == _measures.LengthOf(TableMethod.Release3) ? TableMethod.Release3 : TableMethod.Adaptive;
}
