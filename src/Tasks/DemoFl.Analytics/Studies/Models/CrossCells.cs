using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The small-cell rule for a covariance matrix. Its inverse has the cross products of the design's columns, and those of two indicators
/// count the rows that have both.
/// </summary>
internal static class CrossCells
{
    /// <summary>Whether the result may have the matrix: at level strict, only if every cell of any two terms has enough rows.</summary>
    public static async Task<bool> AllowCovarianceAsync(Study study, ModelFormula formula, RowExpression[] variables)
    {
        if (!study.IsStrict)
        {
            return true;
        }

        RowExpression[][] crossed = [.. CrossedFactors(formula.Terms, variables).DistinctBy(TableKey)];
        double[] cells = Array.ConvertAll(crossed, factors => factors.Aggregate(1.0, (n, factor) => n * factor.Levels.Length));
        if (crossed is [] || cells.Max() * study.MinRows > study.Counts.Rows || cells.Sum() > study.Sums.MaxWords)
        {
            return crossed is [];
        }

        return !(await study.Cells.HaveEnoughAsync(Array.ConvertAll(crossed, factors => Tabulation.Of(factors)))).Contains(false);
    }

    /// <summary>The factors and indicators of each pair of terms that has several.</summary>
    public static IEnumerable<RowExpression[]> CrossedFactors(int[][] terms, RowExpression[] variables)
    {
        foreach (var (index, term) in terms.Index())
        {
            foreach (int[] earlier in terms.Take(index))
            {
                var ofPair = term.Union(earlier).Order().Select(variable => variables[variable]);
                RowExpression[] factors = [.. ofPair.Where(variable => variable.HasLevels || variable.IsIndicator)];
                if (factors.Length > 1)
                {
                    yield return Array.ConvertAll(factors, AsFactor);
                }
            }
        }
    }

    private static RowExpression AsFactor(RowExpression variable) => variable.HasLevels ? variable : variable with { Levels = ["0", "1"] };

    private static string TableKey(RowExpression[] factors) => string.Join('\0', factors.Select(factor => factor.Key));
}
