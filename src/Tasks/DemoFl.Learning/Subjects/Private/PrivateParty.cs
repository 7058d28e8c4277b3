using System.Runtime.InteropServices;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Party side of <see cref="PrivateTraining"/>: sums the clipped gradients of a built-in model.</summary>
/// <param name="model">The model architecture.</param>
/// <param name="rows">The party's rows, raw or scaled by public bounds. No row may depend on another.</param>
internal sealed class PrivateParty(Model model, Dataset rows) : IPartySubject
{
    /// <inheritdoc/>
    public string? Objection(RoundOrder order)
    {
        if (order.Noise is not { } terms || !order.Delivery.HasLeaders)
        {
            return "training with differential privacy needs leaders that add noise, and the round has none";
        }

        if (terms.Middles > 0 && !Models.IsPrepared(model.Name))
        {
            return "the round centres features, and the model has no preprocessing layer";
        }

        int length = new PrivateRounds(model, terms).Length;
        if ((order.RingBits, order.Length) != (64, length))
        {
            return $"the model's gradient has {length} values of 64 bits, and the round asks for {order.Length} of {order.RingBits}";
        }

        if (order.Round.Value > (ulong)terms.Rounds)
        {
            return $"the noise was calibrated for {terms.Rounds} rounds, and they are used up";
        }

        return null;
    }

    /// <inheritdoc/>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var bytes = await content.BytesAsync(cancellation);
        long[] answer = await HeavyWork.OnThreadOfItsOwn(() =>
        {
            long[] sum = new long[order.Length];
            new PrivateRounds(model, order.Noise!).AddTo(order.Round, MemoryMarshal.Cast<byte, float>(bytes.Span), rows, sum, cancellation);
            return sum;
        });
        return new ExactAnswer(answer);
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
}
