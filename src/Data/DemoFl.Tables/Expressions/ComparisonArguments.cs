namespace DemoFl.Tables.Expressions;

/// <summary>
/// The places in calls at which <c>name = value</c> is a comparison, and not a named argument. Stored jobs, fitted formulas and disclosure
/// logs have such texts, so these lists never change. <see cref="RNotation"/> rewrites a new job's named arguments.
/// </summary>
internal static class ComparisonArguments
{
    private static readonly string[] OfOneNumber = ["log", "log2", "log10", "log1p", "exp", "sqrt", "abs", "floor"];
    private static readonly string[] OfOneValue = ["missing", "is.na", "isna", "as.Date", "as.numeric", "I", "scale", "offset", "cluster"];
    private static readonly string[] WithoutOptions = [.. OfOneNumber, .. OfOneValue, "ifelse", "c", "Surv", "strata"];
    private static readonly string[] WithOptions = ["cut", "factor", "as.factor", "relevel", "ns"];

    public static bool IsOne(string function, int position) =>
        WithoutOptions.Contains(function) || (position == 0 && WithOptions.Contains(function));
}
