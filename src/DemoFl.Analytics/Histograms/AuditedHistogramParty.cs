using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Party side of a <see cref="Histogram"/> at level audited: a dry run, then exact counts that are logged first.</summary>
internal sealed class AuditedHistogramParty(Func<string, IReadOnlyList<double>> column, Func<OwnerTableSource> source, int least)
    : IPartySubject
{
    private (string Column, QueryLog Log, OwnerTable Table)? _read;

    public string? Objection(RoundOrder order) =>
        order.RingBits == 64 ? null : $"counts are summed in 64 bits, and not in {order.RingBits}";

    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var state = HistogramState.In(await content.BytesAsync(cancellation));
        return await HeavyWork.OnThreadOfItsOwn(() => Answer(order, state, cancellation));
    }

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private PartyAnswer Answer(RoundOrder order, HistogramState state, CancellationToken cancellation)
    {
        int asked = state.MinRows ?? 0;
        QueryLevels.Require(order, Protection.Audited, state.AnswerLength);
        ExactGroup.Require(order, state.Parties ?? QueryLevels.PartiesOf(order), asked, least);
        if (_read?.Column != state.Column)
        {
            var (values, opened) = (column(state.Column).ToArray(), new QueryLog(source()));
            _read = (state.Column, opened, OwnerTable.Of(values.Length, [(state.Column, values)], opened.Book.Salt));
        }

        var (_, log, table) = _read.Value;
        var query = new TableQuery(Protection.Audited, $"histogram of {state.Column}", asked, table, [0], table.All);
        if (state.Parties is null)
        {
            log.Check(order, query);
            return log.Blank;
        }

        log.Record(order, query);
        return log.Answer(HistogramParty.Count(state, table[0], cancellation));
    }
}
