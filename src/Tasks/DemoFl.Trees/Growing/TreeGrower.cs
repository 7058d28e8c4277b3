namespace DemoFl.Trees;

/// <summary>
/// Party side of tree growth: applies committed splits and builds local histograms. Its state can be rebuilt from the log. Each thread
/// takes one shard at a time through a whole level. All sums are integers, so they do not depend on the number of shards.
/// </summary>
internal sealed class TreeGrower
{
    private readonly RowShard[] _shards;
    private readonly Workers _workers;

    /// <param name="start">Supplies the bin edges.</param>
    /// <param name="table">The party's rows.</param>
    /// <param name="workers">Worker threads.</param>
    /// <param name="draws">The party's draws; null for a run that cannot be resumed.</param>
    public TreeGrower(TreeProgress start, PartyTable table, Workers workers, PartyDraws? draws = null)
    {
        var shifted = table.Values.Minus(start.Origins);
        ulong[] byRow = RowIdentities.Of(start, shifted, table.Targets, workers);
        ulong[] hashes = draws?.Of(start, table.Persons, byRow) ?? PartyDraws.New(table.Persons, byRow);
        _shards = workers.DoRows(hashes.Length, (from, to) =>
            new RowShard(start, shifted, from, table.Targets[from..to], hashes[from..to])
            {
                IsCounted = table.IsCounted is [] ? [] : table.IsCounted[from..to],
                Weights = table.Weights is [] ? [] : table.Weights[from..to],
            }
        );
        _workers = workers;
    }

    private (int Rounds, HeldOutRow[] Rows)? _heldOut;

    /// <summary>The held-out rows with their margins after this many boosting rounds.</summary>
    public IEnumerable<HeldOutRow> HeldOut(TreeProgress progress, int rounds)
    {
        if (_heldOut?.Rounds != rounds)
        {
            _heldOut = (rounds, [.. _shards.SelectMany(shard => shard.HeldOut(progress, rounds))]);
        }

        return _heldOut.Value.Rows;
    }

    /// <summary>Writes the party's histograms and validation counts into a zeroed answer.</summary>
    public void Answer(TreeProgress progress, LevelLayout layout, LevelSums answer, CancellationToken cancellation)
    {
        var qualityLock = new Lock();
        Lock[] nodeLocks = [.. layout.Measured.Select(_ => new Lock())];
        _workers.Do(_shards.Length, index =>
        {
            var shard = _shards[index];
            shard.Follow(progress);
            if (layout.QualityLength > 0)
            {
                Merge(new TreeValidation(progress).Measure(shard.HeldOut()), answer.Quality, qualityLock);
            }

            for (int i = 0; i < layout.Measured.Length && !cancellation.IsCancellationRequested; i++)
            {
                if (!_workers.Overlaps(_shards.Length))
                {
                    shard.Sum(layout, i, answer.Histograms[i]);
                }
                else
                {
                    Merge(shard.HistogramOf(layout, i), answer.Histograms[i], nodeLocks[i]);
                }
            }
        });
        cancellation.ThrowIfCancellationRequested();

        static void Merge(ReadOnlySpan<long> part, Span<long> sum, Lock merging)
        {
            lock (merging)
            {
                LevelSums.Add(part, sum);
            }
        }
    }
}
