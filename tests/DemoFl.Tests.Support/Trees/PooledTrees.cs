using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>
/// Centralised training on one table. The result is bit-identical to federated training on the same rows,
/// unless equal rows are sampled or held out.
/// </summary>
internal static class PooledTrees
{
    /// <summary>Trains a model.</summary>
    /// <param name="task">The objective and schema.</param>
    /// <param name="settings">Hyperparameters.</param>
    /// <param name="rows">The table, opened for the task's inputs and target.</param>
    /// <param name="path">The table's name in error messages.</param>
    /// <param name="threads">Maximum degree of parallelism.</param>
    /// <param name="cancellation">Cancels training.</param>
    /// <exception cref="InvalidDataException">The table does not match the schema, or the objective is unsupported.</exception>
    public static BoostedTrees Grow(
        TableTask task,
        TreeSettings settings,
        SchemaRows rows,
        string path,
        int threads,
        CancellationToken cancellation = default
    )
    {
        var source = new OwnerTableSource(path, (_, _) => rows);
        return Grow(task, settings, PartyTable.Read(source, task, salt: null, cancellation), threads, cancellation);
    }

    internal static BoostedTrees Grow(TableTask task, TreeSettings settings, PartyTable table, int threads, CancellationToken cancellation)
    {
        var state = TreeState.Of(TreeRun.Begin(task, settings));
        var arrays = new HistogramPool();
        var workers = new Workers(threads);
        TreeGrower? grower = null;
        while (state.Progress.Stage != TreeStage.Level || TreeRun.KindOf(state, settings.Rounds) is not null)
        {
            var progress = state.Progress;
            var parents = state.Parents;

            // No party reads the log here, so earlier records are dropped instead of being hashed at every level.
            state = TreeRun.Take(new TreeState(AppendedBytes.CopyOf([]), progress, parents), log =>
            {
                if (progress.Stage is TreeStage.Spread or TreeStage.Cuts)
                {
                    long[] counts = new long[new BinningLayout(progress).Length];
                    BinningAnswer.Write(progress, table, counts, workers);
                    return BinningRounds.Take(progress, [], counts, log);
                }

                var layout = new LevelLayout(progress, TreeRun.KindOf(state, settings.Rounds)!.Value);
                var sums = LevelSums.Empty(layout, arrays);
                grower ??= new TreeGrower(progress, table, workers);
                grower.Answer(progress, layout, sums, cancellation);
                return new LevelStep(progress, layout, parents, workers, arrays).Take(sums, log);
            });
        }

        return TreeRun.ModelOf(state);
    }
}
