using System.Collections.Immutable;

namespace DemoFl.Trees;

/// <summary>
/// Vector layout of a level round: validation counts (only at the start of a tree), then a gradient pair for each measured node, feature
/// and bin.
/// </summary>
internal sealed class LevelLayout
{
    /// <param name="progress">The run's state.</param>
    /// <param name="kind">The kind of request.</param>
    public LevelLayout(TreeProgress progress, LevelKind kind = LevelKind.Usual)
    {
        QualityLength = progress.LacksQuality ? TreeValidation.LengthOf(progress.Task.Objective, progress.Settings) : 0;
        Columns = Subsampling.ColumnsOf(progress.Features.Length, progress.Settings, progress.Round);
        Offsets = new int[Columns.Length];
        for (int i = 0; i < Columns.Length; i++)
        {
            Offsets[i] = Width;
            Width += progress.BinsOf(Columns[i]);
        }

        Measured =
            kind == LevelKind.Judgement
                ? []
                :
                [
                    .. progress.Growing.SelectMany(
                        (tree, output) => (kind == LevelKind.WithoutParents ? tree.Open : tree.Measured).Select(node => (output, node))
                    ),
                ];
        Length = checked(QualityLength + (2 * Width * Measured.Length));
    }

    /// <summary>Number of leading validation counts.</summary>
    public int QualityLength { get; }

    /// <summary>Features sampled for this boosting round.</summary>
    public int[] Columns { get; }

    /// <summary>Offset of each feature in a histogram, in gradient pairs.</summary>
    public int[] Offsets { get; }

    /// <summary>Gradient pairs per node histogram.</summary>
    public int Width { get; }

    /// <summary>Nodes whose histograms are aggregated, by tree.</summary>
    public ImmutableArray<(int Output, int Node)> Measured { get; }

    /// <summary>Vector length.</summary>
    public int Length { get; }

    /// <summary>Range of a measured node's histogram in the vector.</summary>
    public Range PlaceOf(int measured) => new(QualityLength + (2 * Width * measured), QualityLength + (2 * Width * (measured + 1)));
}
