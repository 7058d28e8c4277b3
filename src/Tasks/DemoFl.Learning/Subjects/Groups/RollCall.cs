using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Party side of the roll call before group assignment, which reveals only the party's presence. From then on the party enforces fixed,
/// disjoint groups, because the difference of two overlapping sums would expose individual parties.
/// </summary>
/// <param name="watch">The party's checks on the run.</param>
internal sealed class RollCall(TrainingWatch watch) : IPartySubject
{
    /// <summary>The task's name.</summary>
    public const string Subject = "roll-call";

    /// <summary>The answer length: a single 1, which sums to the party count.</summary>
    public const int Length = 1;

    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        (order.Length, order.RingBits) != (Length, 64)
            ? "invalid roll call: the round must ask for one 64-bit value"
            : watch.Groups.Objection();

    /// <inheritdoc/>
    public Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation) =>
        Task.FromResult<PartyAnswer>(new ExactAnswer([1]));

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
}
