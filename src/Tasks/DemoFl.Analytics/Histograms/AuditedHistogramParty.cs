using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics;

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
            double[] values = column(state.Column).ToArray();
            var opened = new QueryLog(source());
            using var file = source().OpenByName?.Invoke(new TableSchema([new SchemaField(state.Column, FieldType.Number)], null, null));
            var persons = file is null ? null : ReadPersons(file, values.Length, cancellation);
            string? fileColumn = file?.MappingOf(0).Column;
            var read = OwnerTable.Of(values.Length, [(state.Column, values)], opened.Book.Salt, persons, fileColumn);
            _read = (state.Column, opened, read);
        }

        var (_, log, table) = _read.Value;
        var query = new TableQuery(Protection.Audited, $"histogram of {state.Column}", asked, table, [0], table.All);
        if (state.Parties is null)
        {
            log.Check(order, query);
            return log.Blank;
        }

        log.Record(order, query);
        long[] counts = HistogramParty.Count(state, table[0], cancellation);
        return log.Answer(WithPersons(counts, state, table));
    }

    /// <summary>Each bin's word also has its rows that repeat a person, and the last word a <see cref="PersonSignal"/>.</summary>
    private static long[] WithPersons(long[] counts, HistogramState state, OwnerTable table)
    {
        double[] values = table[0];
        int BinOf(int row) => double.IsNaN(values[row]) ? -1 : HistogramParty.BinOf(values[row], state.Edges);
        var persons = table.ByPerson?.Mergeable(counts.Length - 1, BinOf, state.MinRows ?? 0);
        long[] bins = counts[..^1];
        if (persons is not null)
        {
            for (int bin = 0; bin < bins.Length; bin++)
            {
                long repeats = bins[bin] - persons[bin].Count;
                bins[bin] = PersonSignal.Pack(bins[bin], repeats);
            }
        }

        long signal = PersonSignal.AddTo(counts[^1], table);
        return [.. bins, Array.TrueForAll(values, double.IsNaN) ? PersonSignal.MarkEmpty(signal, state.Parties!.Length) : signal];
    }

    /// <summary>The persons of a column's rows, which are read without a schema.</summary>
    private Persons? ReadPersons(SchemaRows file, int rows, CancellationToken cancellation)
    {
        var dataset = source();
        var reader = new PersonReader(file.Table, dataset.Person);
        while (reader.HasCandidates && file.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            reader.Add();
        }

        var all = reader.FindForJob(hasEpsilon: false);
        var own = all?.Among(Enumerable.Range(0, all.Rows).Where(row => row % dataset.Parts == dataset.Part));
        return own is null || own.Rows == rows
            ? own
            : throw new NoAnswerException("its dataset has changed during the question; ask again");
    }
}
