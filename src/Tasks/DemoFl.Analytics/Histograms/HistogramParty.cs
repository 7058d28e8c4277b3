using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>Party side of a <see cref="Histogram"/>: computes the local counts.</summary>
/// <param name="column">Reads a column of the party's dataset by name, with NaN for missing values.</param>
internal sealed class HistogramParty(Func<string, IReadOnlyList<double>> column) : IPartySubject
{
    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        order.RingBits == 64 ? null : $"counts are summed in 64 bits, and not in {order.RingBits}";

    /// <inheritdoc/>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var question = HistogramState.In(await content.BytesAsync(cancellation));
        return new ExactAnswer(Count(question, column(question.Column), cancellation));
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    internal static long[] Count(HistogramState question, IEnumerable<double> values, CancellationToken cancellation)
    {
        long[] counts = new long[question.AnswerLength];
        foreach (double value in values)
        {
            cancellation.ThrowIfCancellationRequested();
            counts[BinOf(value, question.Edges)]++;
        }

        return counts;
    }

    internal static int BinOf(double value, double[] edges)
    {
        if (double.IsNaN(value))
        {
            return edges.Length + 1;
        }

        // The first edge that is above the value.
        int found = Rounding.Search(edges, value);
        int above = found >= 0 ? found + 1 : ~found;
        return found == edges.Length - 1 ? found : above;
    }
}
