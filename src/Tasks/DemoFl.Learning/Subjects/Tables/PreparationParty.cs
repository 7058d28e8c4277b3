using System.Runtime.InteropServices;
using DemoFl.Analytics.Disclosure;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Party side of preprocessing: local sums for standardisation and local counts for imputation.</summary>
/// <param name="task">The learning task.</param>
/// <param name="rows">The party's training rows.</param>
internal sealed class PreparationParty(TableTask task, Dataset rows) : IPartySubject
{
    private readonly TableImputation _filling = new(task);

    /// <summary>Null without a disclosure log: the sums are then exact, and only the server suppresses small columns.</summary>
    internal PreparationLog? Log { get; init; }

    /// <summary>Compares the parties with those of earlier jobs; null without a disclosure log.</summary>
    internal FitSites? Sites { get; init; }

    /// <inheritdoc/>
    public string? Objection(RoundOrder order)
    {
        if (!IsFilling(order) && Declarations.Of(order).Level is null)
        {
            return "the preparation of a table needs a protection level";
        }

        int length = IsFilling(order) ? _filling.Length : TablePreparation.For(task, order).Length;
        return (order.RingBits, order.Length) == (64, length)
            ? null
            : $"preprocessing needs {length} sums of 64 bits, and the round asks for {order.Length} of {order.RingBits}";
    }

    /// <inheritdoc/>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        if (!IsFilling(order))
        {
            Sites?.AdmitPreparation(order);
            var preparation = TablePreparation.For(task, order);
            return await HeavyWork.OnThreadOfItsOwn(() => AnswerMoments(order, preparation, cancellation));
        }

        Sites?.AdmitTraining(order, hasAllSites: true);
        var bytes = await content.BytesAsync(cancellation);
        return new ExactAnswer(
            await HeavyWork.OnThreadOfItsOwn(() =>
                _filling.Measure(rows, MemoryMarshal.Cast<byte, float>(bytes.Span)[..PreparationLayer.LengthFor(rows.Input.Length)])
            )
        );
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private ExactAnswer AnswerMoments(RoundOrder order, TablePreparation preparation, CancellationToken cancellation)
    {
        if (Log is not null)
        {
            return Log.Answer(order, preparation, rows, cancellation);
        }

        long[] sums = new ColumnContributors(preparation, order).Measure(rows, book: null, cancellation);
        return new ExactAnswer(sums) { Exemption = LogExemption.NoLog };
    }

    private static bool IsFilling(RoundOrder order) => ((SubjectOrder)order).Terms.Subject == TableRun.Filling;
}
