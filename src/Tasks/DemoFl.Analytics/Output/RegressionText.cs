using System.Globalization;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Output;

/// <summary>Formats a regression as a text table.</summary>
internal static class RegressionText
{
    /// <summary>Smaller p-values are printed as "&lt;0.0001".</summary>
    private const double SmallestShown = 1e-4;

    /// <summary>Overdispersion threshold for deviance per degree of freedom, which is about 1 for Poisson counts.</summary>
    private const double MuchDeviance = 2;

    public static void Write(Regression regression, TextWriter output)
    {
        output.WriteLine(
            TextTable.Printable(
                $"{regression.Target}, {regression.Family.ToString().ToLowerInvariant()}, {regression.Rows.ToString("N0", CultureInfo.InvariantCulture)} rows"
            )
        );
        output.WriteLine();
        Table(regression).Write(output);
        output.WriteLine();
        foreach (string note in Notes(regression))
        {
            output.WriteLine(TextTable.Printable(note));
        }
    }

    /// <summary>The table that people see.</summary>
    public static ResultTable Table(Regression regression)
    {
        var rows = regression.Coefficients.Select(RowOf);
        string statistic = regression.Family == RegressionFamily.Gaussian ? "t" : "z";
        string[] columns = ["", "coefficient", "std. error", statistic, "p", "95 % from", "to"];
        return new ResultTable("coefficients", "Coefficients", columns, [.. rows]);
    }

    public static IEnumerable<Diagnostic> Warnings(Regression regression)
    {
        if (regression.Family == RegressionFamily.Poisson && regression.Deviance > MuchDeviance * regression.Freedom)
        {
            yield return StudyCodes.Overdispersion.Of(
                "Overdispersion: the counts vary more than a Poisson model allows, so standard errors and p-values are too small."
            );
        }
    }

    public static IEnumerable<string> Notes(Regression regression)
    {
        yield return $"Deviance {Text(regression.Deviance)} with {regression.Freedom} degrees of freedom, "
            + $"{Text(regression.NullDeviance)} for the null model; AIC {Text(regression.Aic)}"
            + (regression.Family == RegressionFamily.Gaussian ? $"; dispersion {Text(regression.Dispersion)}." : ".");

        yield return Analytics.Studies.SiteStrata.Unadjusted;
        if (regression.Factors.Length > 0)
        {
            yield return $"Reference categories: {string.Join(", ", regression.Factors.Select(f => $"{f.Name}={f.Reference}"))}.";
        }

        foreach (var factor in regression.Factors.Where(f => !f.Others.IsEmpty))
        {
            yield return $"{factor.Name}=(other) is {string.Join(", ", factor.Others)}: rare categories have no coefficient of their own.";
        }

        if (!regression.Unused.IsEmpty)
        {
            yield return $"Dropped as possibly near-constant: {string.Join(", ", regression.Unused)}.";
        }

        if (regression.Incomplete is not { Rows: 0, IsExact: true })
        {
            yield return $"{regression.Incomplete} rows lack a value, and were not used.";
        }

        if (!regression.Barred.IsEmpty)
        {
            yield return $"{regression.BarredRows} rows were not used, because these categories are rare or empty: {string.Join(", ", regression.Barred)}.";
        }
    }

    private static object?[] RowOf(Coefficient term)
    {
        string p = term.Probability < SmallestShown ? "<0.0001" : $"{term.Probability:0.0000}";
        return [term.Name, Text(term.Value), Text(term.Error), $"{term.Statistic:0.00}", p, Text(term.Low), Text(term.High)];
    }

    /// <summary>Formats a value with five significant digits.</summary>
    private static string Text(double value) => NumberText.Trimmed(value, 5);
}
