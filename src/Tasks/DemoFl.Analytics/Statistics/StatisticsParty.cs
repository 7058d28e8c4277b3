using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Projects;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

/// <summary>
/// Party side of <see cref="TableStatisticsRun"/>. Reads the dataset once per query and enforces the owner's disclosure log and minimum row
/// count.
/// </summary>
/// <param name="source">The party's dataset.</param>
/// <param name="least">The minimum number of rows, over all parties, behind any exact value.</param>
internal sealed class StatisticsParty(Func<OwnerTableSource> source, int least = SmallestCount.Usual) : IPartySubject
{
    private Snapshot? _read;

    /// <inheritdoc/>
    public string? Objection(RoundOrder order) =>
        order.RingBits == 64 ? null : $"counts are summed in 64 bits, and not in {order.RingBits}";

    /// <inheritdoc/>
    /// <exception cref="NoAnswerException">The owner does not allow it.</exception>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var bytes = await content.BytesAsync(cancellation);
        var state = StatisticsState.In(bytes);
        var first = state is { Parties: [], IsNoised: false } ? SiteChangeRound.Of(order, content, bytes) : null;
        order = first?.DryRun ?? order;
        return await HeavyWork.OnThreadOfItsOwn(() =>
            TableAdmission.LoggingRefusal(source, order.Run, "statistics", state.Schema, () => Answer(order, state, first, cancellation))
        );
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private PartyAnswer Answer(RoundOrder order, StatisticsState state, SiteChangeRound? first, CancellationToken cancellation)
    {
        bool isDryRun = state.Parties is [];
        var plan = new StatisticsPlan(state);
        QueryLevels.Require(order, state.Protection, isDryRun ? QueryLevels.DryRunLength : plan.Parts.Length);
        if (isDryRun && first is null or { Change.Stage: SiteChangeStage.DryRun })
        {
            SmallTable.Decline(source(), plan.Schema, Math.Max(state.Least, least), cancellation);
        }

        bool isExact = state.Stage >= StatisticsStage.Exact || (!state.IsNoised && (isDryRun || state.Stage == StatisticsStage.Fine));
        if (isExact)
        {
            ExactGroup.Require(order, isDryRun ? QueryLevels.PartiesOf(order) : state.Parties, state.Least, least);
        }

        ProjectRows.RequireColumns(source().Project, plan.Schema, plan.Fields);
        var (_, log, query) = Read(order, plan, cancellation);
        query = query with { Level = state.Protection, MinRows = state.Least, Text = TextOf(plan) };
        log.Earlier.Cancellation = cancellation;
        ulong question = plan.Fields.Aggregate(plan.Question, (digest, field) => digest + query.Table.DigestOf(field));
        source().Project?.ChargeQuestion($"{query.Text}\n{query.Version}\n{query.Level} {query.MinRows}\n{ExactGroup.Of(order)}");
        if (first is not null)
        {
            return log.Begin(first, query with { HasBins = true }, question);
        }

        if (isDryRun)
        {
            log.Check(order, isExact ? query : null, state.Level == ProtectionLevel.Audited ? null : question);
            return log.Blank;
        }

        if (isExact)
        {
            log.Record(order, query);
        }

        if (state.Stage == StatisticsStage.Exact)
        {
            return log.Answer(Exact(order, plan, log, query, cancellation));
        }

        if (state.Level != ProtectionLevel.Audited)
        {
            log.RecordNoisy(question);
        }

        var exemption = state.Level == ProtectionLevel.Audited && !isExact ? LogExemption.Noised : LogExemption.None;
        return log.Answer(new NoisedAnswer(plan, query.Table, log.Noise).Make(cancellation), exemption);
    }

    /// <summary>
    /// The last answer. At level strict it is not refused, because others may have answered: the parts that the log forbids are withheld.
    /// </summary>
    private static long[] Exact(RoundOrder order, StatisticsPlan plan, QueryLog log, TableQuery query, CancellationToken cancellation)
    {
        var table = query.Table;
        var fields = plan.Open!.Compared;
        int[] complete = fields.IsEmpty ? [] : [.. ExactNumbers.ComparedRows(plan, table)];
        bool isGuarded = !fields.IsEmpty && query.Level != Protection.Audited;
        int[] rows = isGuarded ? RowSuppression.Choose(table, complete, query.MinRows, log.Book, EntryOf) : complete;
        long[] answer = new ExactNumbers(plan, table).Make(rows, cancellation);
        var entry = isGuarded ? EntryOf(rows) : null;
        if (plan.Parts.Has(AnswerPart.Dropped))
        {
            // The coordinator adds one row for each person whom every site leaves out.
            int leftOut = table.Persons is null ? 0 : NoisedAnswer.CompleteRows(table, plan.Compared).Count - complete.Length;
            answer[plan.Parts[AnswerPart.Dropped].Start] = complete.Length - rows.Length + Math.Max(0, leftOut - plan.Open.LeftOut);
        }

        var weights = isGuarded ? StatisticsWeights.OfCorrelations(plan, query.Text, table, rows) : null;
        var compared = query with { Subsets = [rows], Sketches = entry?.Columns, Weights = weights };
        bool canWithhold = plan.Parts.Has(AnswerPart.WithheldProducts);

        // Without a complete row here, a column's total less that of the complete rows would be this site's own.
        if (canWithhold && (complete is [] || log.Book.RefusalOf(entry!) is not null || !log.Earlier.Admits(compared)))
        {
            Withhold(answer.AsSpan(plan.Parts[AnswerPart.WithheldProducts].Start));
        }
        else if (!fields.IsEmpty)
        {
            log.Record(order, compared);
        }

        int[] binned = [.. plan.Numbers.Where(field => plan.Parts.Has(AnswerPart.WithheldBins, field))];
        bool[] admitted = log.Book.Admit([.. binned.SelectMany(EntriesOf)]);
        foreach (var (field, _) in binned.Zip(admitted.Chunk(2)).Where(ofField => ofField.Second.Contains(false)))
        {
            Withhold(answer.AsSpan(plan.Parts[AnswerPart.WithheldBins, field]));
            Withhold(answer.AsSpan(plan.Parts[AnswerPart.Numbers, field]));
        }

        return answer;

        ExactAnswers EntryOf(int[] used) =>
            new(ExactGroup.Of(order), query.MinRows, query.Sketches!.AddRange(table.VersionOfRows(fields, used)));

        ExactBins[] EntriesOf(int field)
        {
            var edges = plan.Open.CellsOf(field).Select(bin => plan.GridOf(field).From(bin.First));
            var bins = table.BinsOf(field, edges);
            return [bins, bins.InAnyVersionOf(table.NameOf(field))];
        }
    }

    /// <summary>Random words make the sum unreadable. Zeros would reveal the other parties' sum.</summary>
    private static void Withhold(Span<long> words) => RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(words));

    private static string TextOf(StatisticsPlan plan) =>
        $"statistics of {string.Join(", ", plan.Fields.Select(field => plan.Schema.Fields[field].Name))}"
        + string.Concat(plan.State.Crossed.Select(pair => $"; {plan.Schema.Fields[pair[0]].Name} by {plan.Schema.Fields[pair[1]].Name}"));

    /// <summary>Returns the snapshot from the start of the query; a new query rereads the file.</summary>
    private Snapshot Read(RoundOrder order, StatisticsPlan plan, CancellationToken cancellation)
    {
        if (_read?.Schema != plan.State.Schema || plan.State.Parties is [])
        {
            _read = null;
            var log = new QueryLog(source());
            var table = log.Read(order, TextOf(plan), plan.Schema, plan.Fields, cancellation);
            var query = new TableQuery(plan.State.Protection, TextOf(plan), plan.State.Least, table, plan.Fields, table.All);
            var totals = StatisticsWeights.OfTotals(plan, query.Text);
            _read = new Snapshot(
                plan.State.Schema,
                log,
                query with
                {
                    Sketches = table.VersionOf(plan.Fields),
                    Weights = totals,
                    Provisional = totals,
                }
            );
        }

        return _read;
    }

    private sealed record Snapshot(string Schema, QueryLog Log, TableQuery Query);
}
