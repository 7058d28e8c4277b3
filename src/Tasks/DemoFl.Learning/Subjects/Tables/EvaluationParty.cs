using System.Runtime.InteropServices;
using DemoFl.Analytics.Disclosure;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Party side of the federated evaluation of a run's final model.</summary>
/// <param name="task">The learning task.</param>
/// <param name="model">The job's model specification.</param>
/// <param name="heldOut">The party's held-out rows; may be empty.</param>
internal sealed class EvaluationParty(TableTask task, string model, Dataset heldOut) : IPartySubject
{
    private readonly Model _model = task.Build(model);
    private readonly FederatedMetrics _metrics = new(task.Objective);

    /// <summary>Compares the parties with those of earlier jobs; null without a disclosure log.</summary>
    internal FitSites? Sites { get; init; }

    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        (order.RingBits, order.Length) == (64, _metrics.Length)
            ? null
            : $"evaluation needs {_metrics.Length} sums of 64 bits, and the round asks for {order.Length} of {order.RingBits}";

    /// <inheritdoc/>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        if (heldOut.Count > 0 && !IsAdmitted(order))
        {
            long[] nothing = new long[order.Length];
            HeldOutContributors.Mark(order, nothing);
            return new ExactAnswer(nothing);
        }

        var bytes = await content.BytesAsync(cancellation);
        long[] sums = await HeavyWork.OnThreadOfItsOwn(() =>
            _metrics.Measure(_model, MemoryMarshal.Cast<byte, float>(bytes.Span), heldOut, cancellation)
        );
        if (order.Contributors() is not null)
        {
            _metrics.MarkLackingAuc(sums);
        }

        HeldOutContributors.Mark(order, sums);
        return new ExactAnswer(sums);
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    /// <summary>A refusal would fail a job whose model is finished. A server that counts contributors can do without this site.</summary>
    private bool IsAdmitted(RoundOrder order)
    {
        try
        {
            Sites?.AdmitEvaluation(order);
            return true;
        }
        catch (NoAnswerException) when (order.Contributors() is not null)
        {
            return false;
        }
    }
}
