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
    /// <summary>The query's snapshot, with the schema and inputs that it was read for.</summary>
    private (string Schema, int[] Inputs, RegressionRows Rows, QueryLog Log)? _read;

    /// <summary>The log's entry for the chosen rows, which is the same in every step.</summary>
    private TableQuery? _query;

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

    private PartyAnswer Answer(RoundOrder order, RegressionState state, CancellationToken cancellation)
    {
        bool isFirst = state.Parties is [],
            isDryRun = (isFirst || state.NeedsCheck) && QueryLevels.Of(order) is not null;
        state = isDryRun ? state with { Level = state.Level ?? ProtectionLevel.Strict } : state;
        var plan = new RegressionPlan(state);
        QueryLevels.Require(order, state.Level, isDryRun ? QueryLevels.DryRunLength : plan.Length);
        bool isNoisy = state.Stage == RegressionStage.Sizes && !plan.Least.IsExact;
        if (isDryRun || !isNoisy)
        {
            ExactGroup.Require(order, isFirst && isDryRun ? QueryLevels.PartiesOf(order) : state.Parties, state.Least, least);
        }

        if (plan.Refusal is { } refusal)
        {
            throw new NoAnswerException(refusal);
        }

        var (rows, log) = Read(plan, order, cancellation);
        if (state.Stage != RegressionStage.Steps || _query is null || (_query.Level, _query.MinRows) != (state.Level, state.Least))
        {
            _query = rows.QueryOf(plan);
        }

        var sums = new RegressionSums(plan, rows);
        if (isDryRun)
        {
            sums.RequireValidTarget();
            log.Check(order, _query, rows.DigestOf(plan.Fields));
            return log.Blank;
        }

        if (isNoisy)
        {
            log.RecordNoisy(rows.DigestOf(plan.Fields));
        }
        else
        {
            log.Record(order, _query);
        }

        return log.Answer(
            state.Stage == RegressionStage.Sizes ? new RegressionCounts(plan, rows, log.Noise).Make(cancellation)
            : state.Stage == RegressionStage.Scales ? sums.Scales()
            : sums.Step(cancellation)
        );
    }

    /// <summary>A new query rereads the file. Its rows are chosen while they are being counted, and then kept.</summary>
    private (RegressionRows Rows, QueryLog Log) Read(RegressionPlan plan, RoundOrder order, CancellationToken cancellation)
    {
        var state = plan.State;
        if (_read is not { } read || read.Schema != state.Schema || !read.Inputs.SequenceEqual(state.Inputs) || state.Parties is [])
        {
            (_read, _query) = (null, null);
            var log = new QueryLog(source());
            read = (state.Schema, state.Inputs, Choose(log.Read(plan.Schema, plan.Fields, cancellation), log), log);
        }
        else if (state.Stage == RegressionStage.Sizes)
        {
            read.Rows = Choose(read.Rows.Table, read.Log);
        }

        _read = read;
        return (read.Rows, read.Log);

        RegressionRows Choose(OwnerTable table, QueryLog log) => RegressionRows.Choose(table, plan, log.Book, ExactGroup.Of(order));
    }
}
