using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Party side of <see cref="TableStatisticsRun"/>. Reads the dataset once per query and enforces the owner's disclosure log and minimum row
/// count.
/// </summary>
/// <param name="source">The party's dataset.</param>
/// <param name="least">The minimum number of rows, over all parties, behind any exact value.</param>
public sealed class StatisticsParty(Func<OwnerTableSource> source, int least = SmallestCount.Usual) : IPartySubject
{
    /// <summary>The cached dataset and the schema that it was read with.</summary>
    private (string Schema, OwnerTable Table, OwnerBook Book)? _read;

    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        order.RingBits == 64 ? null : $"counts are summed in 64 bits, and not in {order.RingBits}";

    /// <inheritdoc/>
    /// <exception cref="NoAnswerException">The owner does not allow it.</exception>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var state = StatisticsState.In(await content.BytesAsync(cancellation));
        return await HeavyWork.OnThreadOfItsOwn(() => Answer(order, state, cancellation));
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private ExactAnswer Answer(RoundOrder order, StatisticsState state, CancellationToken cancellation)
    {
        var plan = new StatisticsPlan(state);
        if (plan.Parts.Length != order.Length)
        {
            throw new NoAnswerException($"the query needs an answer of {plan.Parts.Length} numbers, and the round asks for {order.Length}");
        }

        bool isExact = state.Stage == StatisticsStage.Exact || (state.Stage == StatisticsStage.Fine && !state.IsNoised);
        if (isExact)
        {
            ExactGroup.Require(order, state.Parties, state.Least, least);
        }

        var (table, book) = Read(state, plan.Schema, cancellation);
        int[]? compared = plan.Open is { Compared.IsEmpty: false }
            ? RowSuppression.Choose(table, ExactNumbers.ComparedRows(plan, table), state.Least, book, AnswersOf)
            : null;
        if (isExact)
        {
            ExactGroup.Enter(() => book.Enter(AnswersOf(compared)));
        }

        if (state.Stage != StatisticsStage.Exact)
        {
            ExactGroup.Enter(() =>
                book.EnterNoised(plan.Fields.Aggregate(plan.Question, (question, field) => question + table.DigestOf(field)))
            );
            return new ExactAnswer(new NoisedAnswer(plan, table, new CountNoise(book.Key)).Make(cancellation)) { Book = book };
        }

        long[] answer = new ExactNumbers(plan, table).Make(compared ?? [], cancellation);
        _read = null;
        return new ExactAnswer(answer) { Book = book };

        ExactAnswers AnswersOf(int[]? rows) =>
            new(
                ExactGroup.Of(order),
                state.Least,
                table.VersionOf(plan.Fields).AddRange(rows is null ? [] : table.VersionOfRows(plan.Open!.Compared, rows))
            );
    }

    /// <summary>Returns the snapshot from the start of the query; a new query rereads the file.</summary>
    private (OwnerTable Table, OwnerBook Book) Read(StatisticsState state, TableSchema schema, CancellationToken cancellation)
    {
        if (_read is not { } read || read.Schema != state.Schema || state.Stage == StatisticsStage.Sizes)
        {
            _read = null;
            var from = source();
            var book = OwnerBook.Open(from.Book);
            var fields = StatisticsPlan.FieldsOf(schema);
            using var rows = from.Open(schema, fields);
            _read = read = (
                state.Schema,
                OwnerTable.Read(rows, fields, from.Path, book.Salt, row => row % from.Parts == from.Part, cancellation),
                book
            );
        }

        return (read.Table, read.Book);
    }
}
