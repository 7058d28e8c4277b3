using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// Party side of <see cref="PrivateTreeRun"/>. No row can make it refuse or fail: values are clamped, and a row without a target adds
/// nothing. The node's gate charges the privacy budget.
/// </summary>
internal sealed class PrivateTreeParty(Func<OwnerTableSource> source) : IPartySubject
{
    private (RunId Run, ReadOnlyMemory<byte> Log, PrivateProgress Progress)? _known;
    private PartyTable? _table;

    /// <summary>Margins by row, then output, after <see cref="_applied"/> boosting rounds.</summary>
    private float[]? _margins;
    private int _applied;

    public string? Objection(RoundOrder order) =>
        order.Noise is { Unit: PrivacyUnit.Record }
            ? TreeParty.VectorObjection(order)
            : "private trees need noise that is calibrated per row";

    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        var log = await content.BytesAsync(cancellation);
        return await HeavyWork.OnThreadOfItsOwn(() => Answer(order, Read(order.Run, log), cancellation));
    }

    public void Committed(RoundOrder order, int parties, RoundTotals totals) { }

    private PrivateProgress Read(RunId run, ReadOnlyMemory<byte> log)
    {
        if (_known is var (knownRun, known, before) && knownRun == run && log.Span.StartsWith(known.Span))
        {
            _known = (run, log, before.And(log[known.Length..]));
        }
        else
        {
            _known = (run, log, PrivateProgress.Read(log));
            _table = null;
            _margins = null;
            _applied = 0;
        }

        return _known.Value.Progress;
    }

    private PartyAnswer Answer(RoundOrder order, PrivateProgress progress, CancellationToken cancellation)
    {
        if (order.Length != progress.Length)
        {
            throw new NoAnswerException(
                $"vector length mismatch: expected {progress.Length} values, but the round requests {order.Length}"
            );
        }

        // Read in the blank round already, so that a missing column is found before any party spends budget.
        _table ??= PartyTable.Read(source(), progress.Task, salt: null, cancellation, clamps: true);
        return progress.IsBlank
            ? new BlankAnswer()
            : new ExactAnswer(
                progress.IsGrowing ? LeafSums(progress, _table, cancellation) : progress.Columns.Answer(_table, progress.Histograms)
            );
    }

    private long[] LeafSums(PrivateProgress progress, PartyTable table, CancellationToken cancellation)
    {
        if (_margins is null)
        {
            table.Sample?.WarnOfCrowdedCells(progress.Histograms);
            table = table with { Values = table.Values.Minus(progress.Origins) };
            _table = table;
        }

        int rows = table.Targets.Length;
        int outputs = progress.Outputs;
        _margins ??= [.. Enumerable.Repeat(TreeLoss.BaseMargin(progress.Task.Objective, progress.Base), checked(rows * outputs))];
        for (; _applied < progress.Grown.Count; _applied++)
        {
            cancellation.ThrowIfCancellationRequested();
            var (earlier, trees) = progress.Grown[_applied];
            for (int row = 0; row < rows; row++)
            {
                int node = (1 << earlier.Length) - 1 + RandomSplits.LeafOf(earlier, table.Values[row]);
                for (int output = 0; output < outputs; output++)
                {
                    _margins[(row * outputs) + output] += trees[output][node].Value;
                }
            }
        }

        var splits = progress.NextSplits();
        var leaves = progress.Leaves;
        var sums = new long[progress.Length];
        for (int row = 0; row < rows; row++)
        {
            int leaf = RandomSplits.LeafOf(splits, table.Values[row]);
            leaves.Add(_margins.AsSpan(row * outputs, outputs), table.Targets[row], sums.AsSpan(2 * outputs * leaf, 2 * outputs));
        }

        return sums;
    }
}
