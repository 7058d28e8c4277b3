using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Projects;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

/// <summary>Party side of a <see cref="PrivateQuery"/>. No cell can make it fail. The node's gate charges the privacy budget.</summary>
internal sealed class PrivateQueryParty(Func<OwnerTableSource> source) : IPartySubject
{
    private (string Schema, OwnerTable Table)? _read;

    public string? Objection(RoundOrder order) =>
        order.RingBits == 64 ? null : $"counts are summed in 64 bits, and not in {order.RingBits}";

    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var state = PrivateQuery.In(await content.BytesAsync(cancellation));
        return await HeavyWork.OnThreadOfItsOwn(() => Answer(order, state, cancellation));
    }

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private PartyAnswer Answer(RoundOrder order, PrivateQuery query, CancellationToken cancellation)
    {
        var layout = new PrivateQueryLayout(query);
        QueryLevels.Require(order, Protection.Dp, layout.Parts.Length);
        if (((SubjectOrder)order).Terms.Subject != query.Subject)
        {
            throw new NoAnswerException($"the query is for {query.Subject}, and the round is for another task");
        }

        ProjectRows.RequireColumns(source().Project, layout.Schema, layout.Fields);

        // Each round has fresh noise, and so is another answer.
        source().Project?.Charge(new Privacy.ProjectCounts(Questions: query.Sites == 0 ? 0 : 1), key: null);
        if (_read?.Schema != query.Schema)
        {
            _read = (query.Schema, Read(query, layout, cancellation));
        }

        return query.Sites == 0 ? new BlankAnswer() : new ExactAnswer(layout.Answer(_read.Value.Table, cancellation));
    }

    private OwnerTable Read(PrivateQuery query, PrivateQueryLayout layout, CancellationToken cancellation)
    {
        var from = source();
        using var rows = query.Bins > 0 && from.OpenByName is { } open ? open(layout.Schema) : from.Open(layout.Schema, layout.Fields);
        rows.Clamps = true;
        rows.TrackPersons(from.Person);
        return OwnerTable.Read(rows, layout.Fields, from.Path, salt: 0, row => row % from.Parts == from.Part, cancellation);
    }
}
