using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The variables of a formula that are written <c>scale(x)</c>.</summary>
internal static class ScaledVariables
{
    /// <summary>Standardises those among these variables, by the mean and standard deviation of the rows used.</summary>
    public static async Task<RowExpression[]> ScaleAsync(PooledSums pooled, ModelFormula formula, params RowExpression[] variables)
    {
        var moments = new Queue<GroupMoments[]>(
            await GroupMoments.OfAsync(pooled, Array.FindAll(variables, formula.IsScaled), Tabulation.Of())
        );
        return Array.ConvertAll(variables, x =>
            formula.IsScaled(x) && moments.Dequeue() is [var of] ? Standardised(x, of.Mean, of.StandardDeviation) : x
        );
    }

    /// <summary>R standardises a variable before it leaves out rows, so its coefficient differs if some were left out.</summary>
    public static string[] RemarksOn(Study study, RowExpression[] variables)
    {
        bool leavesOutRows = study.Cohort.Filter is not null || study.SmallCells.IsSome(study.Counts.Missing.Rows);
        bool isScaled = Array.Exists(variables, variable => variable.Scaling is not null);
        return leavesOutRows && isScaled
            ? ["scale() has the mean and standard deviation of the rows used, and in R those of all rows."]
            : [];
    }

    public static RowExpression Standardised(RowExpression x, double center, double scale) =>
        x with
        {
            Evaluate = ExpressionOperators.Map(FieldType.Number, x, value => (value - center) / scale).Evaluate,
            Key = $"{x.Key} applied",
            Scaling = (center, scale),
        };
}
