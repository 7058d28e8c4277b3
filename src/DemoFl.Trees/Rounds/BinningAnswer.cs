using System.Runtime.CompilerServices;

namespace DemoFl.Trees;

/// <summary>A party's vector for the two binning rounds that precede training.</summary>
internal static class BinningAnswer
{
    /// <summary>Features counted in one pass over the rows: few enough that their histograms stay in the cache.</summary>
    private const int ColumnsPerPass = 8;

    public static void Write(TreeProgress progress, PartyTable table, long[] answer, Workers workers)
    {
        var layout = new BinningLayout(progress);
        answer[0] = table.Values.Count;
        int[] numeric = [.. Enumerable.Range(0, progress.Features.Length).Where(column => !progress.Features[column].HasLevels)];
        int[][] groups = [.. numeric.Chunk(ColumnsPerPass)];
        workers.Do(groups.Length, group => Count(progress, layout, table.Values, groups[group], answer));
        WriteTargets(progress, table.Targets, answer.AsSpan(layout.Target));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Count(TreeProgress progress, BinningLayout layout, FloatRows values, int[] columns, long[] answer)
    {
        bool isSpread = progress.Stage == TreeStage.Spread;
        for (int row = 0; row < values.Count; row++)
        {
            var cells = values[row];
            foreach (int column in columns)
            {
                float value = cells[column];
                if (!float.IsNaN(value))
                {
                    answer[layout[column] + (isSpread ? FloatOrder.PowerOf(value) : progress.Grids[column]!.PlaceOf(value))]++;
                }
            }
        }
    }

    private static void WriteTargets(TreeProgress progress, float[] targets, Span<long> answer)
    {
        bool isNumber = progress.Task.Objective.IsRegression;
        foreach (float target in targets)
        {
            if (progress.Stage == TreeStage.Spread && isNumber)
            {
                answer[FloatOrder.PowerOf(target)]++;
            }
            else if (progress.Stage == TreeStage.Cuts && isNumber)
            {
                answer[0] += (long)Math.Round(target / progress.TargetUnit * (1 << GradientUnits.Bits));
            }
            else if (!isNumber && progress.Stage == TreeStage.Cuts)
            {
                answer[(int)target]++;
            }
        }
    }
}
