using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Party side of <see cref="RegressionRun"/>. Reads the dataset once per query and enforces the owner's disclosure log and minimum row
/// count.
/// </summary>
/// <param name="source">The party's dataset.</param>
/// <param name="least">The minimum number of rows, over all parties, behind any coefficient.</param>
public sealed class RegressionParty(Func<OwnerTableSource> source, int least = SmallestCount.Usual) : IPartySubject
{
    /// <summary>The cached rows, with the schema and inputs that they were read for.</summary>
    private (string Schema, int[] Inputs, RegressionRows Rows, OwnerBook Book)? _read;

    /// <inheritdoc/>
    public string? Objection(RoundOrder order) => order.RingBits == 64 ? null : $"sums are made in 64 bits, and not in {order.RingBits}";

    /// <inheritdoc/>
    /// <exception cref="NoAnswerException">The owner does not allow it.</exception>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var state = RegressionState.In(await content.BytesAsync(cancellation));
        return await HeavyWork.OnThreadOfItsOwn(() => Answer(order, state, cancellation));
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private ExactAnswer Answer(RoundOrder order, RegressionState state, CancellationToken cancellation)
    {
        var plan = new RegressionPlan(state);
        if (plan.Length != order.Length)
        {
            throw new NoAnswerException($"the query needs an answer of {plan.Length} numbers, and the round asks for {order.Length}");
        }

        if (state.Stage == RegressionStage.Sizes)
        {
            var (counted, noised) = Read(plan, order, cancellation);
            ExactGroup.Enter(() => noised.EnterNoised(counted.DigestOf(plan.Fields)));
            return new ExactAnswer(new RegressionCounts(plan, counted, new CountNoise(noised.Key)).Make(cancellation)) { Book = noised };
        }

        ExactGroup.Require(order, state.Parties, state.Least, least);
        if (plan.Refusal is { } refusal)
        {
            throw new NoAnswerException(refusal);
        }

        var (rows, book) = Read(plan, order, cancellation);
        ExactGroup.Enter(() => book.Enter(rows.Answers(plan, ExactGroup.Of(order))));
        var sums = new RegressionSums(plan, rows);
        return new ExactAnswer(state.Stage == RegressionStage.Scales ? sums.Scales() : sums.Step(cancellation)) { Book = book };
    }

    /// <summary>Returns the rows counted at the start of the query; a new query rereads the file.</summary>
    private (RegressionRows Rows, OwnerBook Book) Read(RegressionPlan plan, RoundOrder order, CancellationToken cancellation)
    {
        if (
            _read is not { } read
            || read.Schema != plan.State.Schema
            || !read.Inputs.SequenceEqual(plan.State.Inputs)
            || plan.State.Stage == RegressionStage.Sizes
        )
        {
            _read = null;
            var from = source();
            var book = OwnerBook.Open(from.Book);
            using var file = from.Open(plan.Schema, plan.Fields);
            var table = OwnerTable.Read(file, plan.Fields, from.Path, book.Salt, row => row % from.Parts == from.Part, cancellation);
            _read = read = (plan.State.Schema, plan.State.Inputs, RegressionRows.Choose(table, plan, book, ExactGroup.Of(order)), book);
        }

        return (read.Rows, read.Book);
    }
}
