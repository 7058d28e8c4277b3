using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Tests;

/// <summary>A party whose answers the test computes.</summary>
internal sealed class StubParty(Func<RoundOrder, IRoundContent, CancellationToken, Task<PartyAnswer>> answer) : IPartySubject
{
    public string? Objection(RoundOrder order) => null;

    public Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation) =>
        answer(order, content, cancellation);

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
}
