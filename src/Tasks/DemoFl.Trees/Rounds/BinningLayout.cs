using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>
/// Vector layout of the binning rounds: row count, a histogram per numeric feature, then target statistics. The first round ends with
/// a <see cref="TargetCensus"/>, and the number of rows after each person's first.
/// </summary>
internal sealed class BinningLayout
{
    private readonly int[] _columns;

    public BinningLayout(TreeProgress progress)
    {
        _columns = new int[progress.Features.Length];
        bool isSpread = progress.Stage == TreeStage.Spread;
        var objective = progress.Task.Objective;

        // Index 0 is the row count.
        Length = 1;
        for (int i = 0; i < _columns.Length; i++)
        {
            _columns[i] = Length;
            if (!progress.Features[i].HasLevels)
            {
                int cells = isSpread ? FloatOrder.Powers : progress.Grids[i]?.Length ?? 0;
                Length = checked(Length + cells);
            }
        }

        Target = Length;
        if (isSpread)
        {
            int targetPowers = objective.IsRegression ? FloatOrder.Powers : 0;
            Length += targetPowers;
            Census = Length..(Length + TargetCensus.LengthOf(objective));
            Length = Census.End.Value + 1;
        }
        else
        {
            Length += objective.IsRegression ? 2 : objective.Outputs;
            Weighted = Length;
            Length += progress.Settings.HasRowWeights ? 2 : 0;
        }
    }

    /// <summary>
    /// Offset of the target statistics: counts per binade in round one. Later rounds have class counts, or the target's sum and its sum
    /// of squares.
    /// </summary>
    public int Target { get; }

    /// <summary>After round one, with row weights: the offset of their sum and of the weighted sum of the targets.</summary>
    public int Weighted { get; }

    /// <summary>The persons of each class; empty after the first round.</summary>
    public Range Census { get; }

    /// <summary>Vector length.</summary>
    public int Length { get; }

    /// <summary>Offset of a feature's histogram.</summary>
    public int this[int column] => _columns[column];
}
