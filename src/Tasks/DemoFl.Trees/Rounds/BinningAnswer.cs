using System.Runtime.CompilerServices;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>A party's vector for the binning rounds that precede training.</summary>
internal static class BinningAnswer
{
    /// <summary>Features counted in one pass over the rows: few enough that their histograms stay in the cache.</summary>
    private const int ColumnsPerPass = 8;

    public static void Write(TreeProgress progress, PartyTable table, long[] answer, Workers workers)
    {
        var layout = new BinningLayout(progress);
        answer[0] = table.Values.Count;
        var counted = Enumerable
            .Range(0, progress.Features.Length)
            .Where(column =>
                progress.Stage == TreeStage.Spread ? !progress.Features[column].HasLevels : progress.Grids[column] is not null
            );
        int[][] groups = [.. counted.Chunk(ColumnsPerPass)];
        workers.Do(groups.Length, group => Count(progress, layout, table, groups[group], answer));
        WriteTargets(progress, table.Targets, answer.AsSpan(layout.Target));
        if (progress.Stage == TreeStage.Spread)
        {
            TargetCensus.Count(progress.Task.Objective, table.Targets, table.Persons).CopyTo(answer.AsSpan(layout.Census));
            answer[^1] = table.Persons is { } persons ? persons.Rows - persons.Count : 0;
        }
        else if (progress.Settings.HasRowWeights)
        {
            WriteWeighted(progress, table, answer.AsSpan(layout.Weighted));
        }
    }

    /// <summary>More than two classes start from equal margins, so their targets are not summed.</summary>
    private static void WriteWeighted(TreeProgress progress, PartyTable table, Span<long> answer)
    {
        bool hasMean = progress.Outputs == 1;
        for (int row = 0; row < table.Weights.Length; row++)
        {
            double weight = table.Weights[row] * progress.Units!.ToWeight;
            answer[0] += (long)Math.Round(weight);
            answer[1] += hasMean ? (long)Math.Round(weight * table.Targets[row] / progress.TargetUnit) : 0;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Count(TreeProgress progress, BinningLayout layout, PartyTable table, int[] columns, long[] answer)
    {
        bool isSpread = progress.Stage == TreeStage.Spread;
        for (int row = 0; row < table.Values.Count; row++)
        {
            var cells = table.Values[row];
            foreach (int column in columns)
            {
                float value = cells[column];
                if (!float.IsNaN(value))
                {
                    int cell;
                    if (isSpread)
                    {
                        cell = FloatOrder.PowerOf(value);
                    }
                    else if (progress.Grids[column] is QuantileGrid first)
                    {
                        cell = first.CellOf(value, 0);
                    }
                    else
                    {
                        cell = progress.Grids[column]!.CellOf(value, table.Values.ResidualOf(row, column));
                    }

                    answer[layout[column] + cell]++;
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
                double scaled = target / progress.TargetUnit;
                long one = 1L << progress.Units!.Bits;
                answer[0] += (long)Math.Round(scaled * one);
                answer[1] += (long)Math.Round(scaled * scaled * one);
            }
            else if (!isNumber && progress.Stage == TreeStage.Cuts)
            {
                answer[(int)target]++;
            }
        }
    }
}
