using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>The rules of table statistics that differ between releases. Earlier ones are in the folder Compatibility.</summary>
internal sealed record StatisticsRules
{
    public static readonly StatisticsRules Current = new()
    {
        FirstGrid = NumberGrid.Look,
        CloserGrid = (grid, counts, least, isInteger) => grid.Closer(counts, least, isInteger),
        FineGrid = (grid, counts, least, isInteger) => grid.Fine(counts, least, isInteger),
        AddFlags = (plan, parts) => plan.AddMissingFlags(parts),
    };

    /// <summary>The edges of a column's first search round; see <see cref="NumberGrid.Look"/>.</summary>
    public required Func<long[], SmallestCount, bool, double[]> FirstGrid { get; init; }

    /// <summary>The edges of a further search round, or null if none is needed; see <see cref="NumberGrid.Closer"/>.</summary>
    public required Func<NumberGrid, long[], SmallestCount, bool, double[]?> CloserGrid { get; init; }

    /// <summary>The edges after the search; see <see cref="NumberGrid.Fine"/>.</summary>
    public required Func<NumberGrid, long[], SmallestCount, bool, double[]> FineGrid { get; init; }

    /// <summary>Adds the flags that say whether a cell has any rows.</summary>
    public required Action<StatisticsPlan, AnswerParts> AddFlags { get; init; }
}
