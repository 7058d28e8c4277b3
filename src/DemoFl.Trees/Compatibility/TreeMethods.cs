using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// The differences of trees with <see cref="TableMethod.Release3"/>. A run's first round offers both methods, with different vector
/// lengths.
/// </summary>
internal static class TreeMethods
{
    private const string Drawback =
        "the trees are grown as in release 3, which draws equal rows together, gives a narrow column few bins and can miss that a blank "
        + "cell is informative";

    private static readonly BoostingRules Release3 = new()
    {
        MaxGradientBits = 24,
        MaxOneHotCategories = 4,
        MinBaseShare = 1e-4,
        ScalesMinBaseByRows = false,
        ScalesMinGain = false,
        SplitsByPresence = false,
        DrawsEqualRowsApart = false,
        RefinesGrids = false,
        SumsTargetSquares = false,
        CountsMissingValues = false,
        KeepsThinRows = false,
        KeepsPrecision = false,
        WarnsOfData = false,
        Validation = progress => new Release3Validation(progress),
    };

    public static BoostingRules Rules(this TableMethod method) => method == TableMethod.Release3 ? Release3 : BoostingRules.Current;

    public static TreeValidation Validation(this TreeProgress progress) => progress.Method.Rules().Validation(progress);

    /// <summary>The length of the first round that selects the method.</summary>
    public static int FirstLength(this TableMethod method, BinningLayout layout) =>
        method == TableMethod.Release3 ? layout.Length : layout.AdaptiveLength;

    /// <summary>The method that the blank round of private trees fixes: release 3 asked for one value.</summary>
    public static TableMethod OfBlankRound(int length) =>
        length == PrivateProgress.AdaptiveBlank ? TableMethod.Adaptive : TableMethod.Release3;

    /// <summary>The bin edges of release 3, which never refined its grid.</summary>
    public static float[] FixedGridEdges(List<CountedCell> cells, int bins)
    {
        var firstCells = QuantileGrid.BinStarts([.. cells.Select(cell => cell.Count)], bins);
        return [.. firstCells.Select(cell => FineOrder.FloatAt(cells[cell].Start))];
    }

    public static SubjectQuestion WithFallback(this SubjectQuestion question, TreeProgress progress) =>
        progress.Stage == TreeStage.Spread ? question.WithFallback(new BinningLayout(progress).Length) : question;

    public static SubjectQuestion WithFallback(this SubjectQuestion question, PrivateProgress progress) =>
        progress.IsBlank
            ? question.WithFallback(1, "the trees are grown as in release 3, which gives a column few thresholds if its bounds are wide")
            : question;

    public static SubjectQuestion WithFallback(this SubjectQuestion question, int length, string drawback = Drawback) =>
        question with
        {
            Release3Terms = question.Terms with { Length = length },
            Release3Drawback = drawback,
        };
}
