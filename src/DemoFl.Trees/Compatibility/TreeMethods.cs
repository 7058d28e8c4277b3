using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// The differences of trees with <see cref="TableMethod.Release3"/>. A run's first round offers both methods, with different vector
/// lengths. Where a member takes today's value, it returns that for today's method.
/// </summary>
internal static class TreeMethods
{
    private const string Drawback =
        "the trees are grown as in release 3, which draws equal rows together, gives a narrow column few bins and can miss that a blank "
        + "cell is informative";

    public static int GradientBits(this TableMethod method, int today) => method == TableMethod.Release3 ? 24 : today;

    /// <summary>Release 3 never split two categories against two.</summary>
    public static int OneHotCategories(this TableMethod method, int today) => method == TableMethod.Release3 ? 4 : today;

    /// <summary>The least base probability, and the row count that divides it for the least base score of counts.</summary>
    public static (double Share, long Rows) LeastBase(this TableMethod method, (double Share, long Rows) today) =>
        method == TableMethod.Release3 ? (1e-4, 1) : today;

    public static bool DrawsEqualRowsTogether(this TableMethod method) => method == TableMethod.Release3;

    public static TreeValidation Validation(this TreeProgress progress) =>
        progress.Method == TableMethod.Release3 ? new Release3Validation(progress) : new TreeValidation(progress);

    /// <summary>The method that the blank round of private trees fixes: release 3 asked for one value.</summary>
    public static TableMethod OfBlankRound(int length) =>
        length == PrivateProgress.AdaptiveBlank ? TableMethod.Adaptive : TableMethod.Release3;

    /// <summary>The bin edges of release 3, which never refined its grid.</summary>
    public static float[] FixedGridEdges(List<CountedCell> cells, int bins) =>
        [.. QuantileGrid.BinStarts([.. cells.Select(cell => cell.Count)], bins).Select(cell => FineOrder.FloatAt(cells[cell].Start))];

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
