using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>
/// The public state of coopetitive binning. The first round counts every numeric feature. If it finds crowded cells, a second
/// round subdivides them and replaces the edges of those features. Immutable.
/// </summary>
/// <param name="Grids">The grids of the next round; empty once the edges are final.</param>
/// <param name="Edges">Bin edges per feature so far.</param>
/// <param name="Origins">Per feature, the value that is subtracted before rounding to float32.</param>
internal sealed record JointBinning(ImmutableArray<JointGrid> Grids, ImmutableArray<float[]> Edges, ImmutableArray<double> Origins)
{
    /// <summary>Pads the list of a feature's crowded cells.</summary>
    public const long NoCell = -1;

    /// <summary>A refinement round of more features would be too long.</summary>
    private const int MostRefined = (TreeRun.MostValues / (2 * JointGrid.Cells)) - 1;

    /// <summary>Features whose values may still differ within a crowded cell of the refinement round.</summary>
    public ImmutableArray<int> Unresolved { get; private init; } = [];

    /// <summary>Answer length: the row count, then each grid's counts.</summary>
    public int Length => checked(1 + Grids.Sum(grid => grid.Length));

    /// <summary>The state before the first round. The data is secret, so origins come from the schema's bounds.</summary>
    public static JointBinning Begin(TableTask task)
    {
        var inputs = new TreeInputs(task.Schema);
        var features = Enumerable.Range(0, inputs.Features.Length);
        var numeric = features.Where(feature => !inputs.Features[feature].HasLevels);
        var grids = numeric.Select(feature => new JointGrid(feature, inputs.IsInteger(feature), []));
        var noEdges = features.Select(_ => Array.Empty<float>());
        return new JointBinning([.. grids], [.. noEdges], [.. features.Select(OriginOf)]);

        double OriginOf(int feature)
        {
            if (inputs.Features[feature].HasLevels)
            {
                return 0;
            }

            return inputs.FieldOf(feature) is { Minimum: { } low, Maximum: { } high } ? FineOrder.OriginOf(low, high) : 0;
        }
    }

    /// <summary>Upper bound on the length of either round.</summary>
    public static long LongestAnswer(TableTask task)
    {
        int numeric = Begin(task).Grids.Length;
        long grids = Math.Max(numeric, 2L * Math.Min(MostRefined, numeric));
        return 1 + (JointGrid.Cells * grids);
    }

    public long[] Answer(PartyTable table)
    {
        var values = table.Values.Minus(Origins);
        var answer = new long[Length];
        int at = 1;
        answer[0] = values.Count;
        foreach (var grid in Grids)
        {
            for (int row = 0; row < values.Count; row++)
            {
                float value = values[row, grid.Feature];
                if (!float.IsNaN(value) && (table.IsCounted is [] || table.IsCounted[row]))
                {
                    grid.Count(value, answer.AsSpan(at));
                }
            }

            at += grid.Length;
        }

        return answer;
    }

    /// <summary>Applies the result of <see cref="GridBinEdges"/>: per grid, <paramref name="bins"/> keys and crowded cells.</summary>
    public JointBinning With(long[] concluded, int bins)
    {
        var edges = Edges.ToBuilder();
        var next = new List<JointGrid>();
        var unresolved = ImmutableArray.CreateBuilder<int>();
        ArgumentOutOfRangeException.ThrowIfNotEqual(concluded.Length, 2 * bins * Grids.Length);
        foreach (var (grid, result) in Grids.Zip(concluded.Chunk(2 * bins)))
        {
            // No value is below the lowest float, so that edge separates missing values from all others.
            var found = result[..bins].Select(key => FloatOrder.At((uint)key)).Where(float.IsFinite);
            edges[grid.Feature] = [.. found.Prepend(float.MinValue).Distinct()];
            var cells = result[bins..].Where(cell => cell != NoCell);
            int[] crowded = [.. cells.Select(cell => (int)(ushort)cell).Distinct().Order()];
            if (crowded.Length > 0 && grid.Crowded.Length == 0 && next.Count < MostRefined)
            {
                next.Add(grid with { Crowded = crowded });
            }
            else if (crowded.Length > 0)
            {
                unresolved.Add(grid.Feature);
            }
        }

        return new([.. next], edges.ToImmutable(), Origins) { Unresolved = [.. Unresolved, .. unresolved] };
    }
}
