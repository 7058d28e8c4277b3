using System.Text.Json.Nodes;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>Imputes, runs a model's whole procedure on each imputation, and pools the fits.</summary>
internal static class ImputedAnalysis
{
    /// <summary>The fields of a result that are the same in all imputations.</summary>
    private static readonly string[] CommonFields = ["family", "events", "groups"];

    /// <summary>The fields that are averaged. Deviances and likelihoods cannot be pooled.</summary>
    private static readonly string[] MeanFields = ["residualSd", "groupSd", "dispersion", "theta"];

    /// <param name="study">The question.</param>
    /// <param name="imputation">Its inputs.</param>
    /// <param name="runAsync">The procedure for complete rows.</param>
    public static async Task<StudyFindings> RunAsync(Study study, Imputation imputation, Func<Study, Task<StudyFindings>> runAsync)
    {
        await study.LoggedWeights.DeclareAsync();
        var design = await ChainDesign.OfAsync(study, imputation);
        var chain = new ChainRounds(study, design);
        var rowsOf = await chain.RunAsync();
        if (rowsOf is null)
        {
            design = design.OnOutcome();
            chain = new ChainRounds(study, design);
            rowsOf = await chain.RunAsync() ?? throw StudyState.Invalid();
        }

        study.Sums.BeginFit();
        Study[] branches = [.. Enumerable.Range(0, imputation.Count).Select(index => study.Branch(isFirst: index == 0))];
        var all = await SharedRounds.RunAsync(study, branches, rowsOf, runAsync);
        var pooled = Pool(all, design, chain.Cycles);
        return pooled with { Study = study.After(pooled.Study) };
    }

    private static StudyFindings Pool(StudyFindings[] all, ChainDesign design, int cycles)
    {
        var models = Array.ConvertAll(all, findings => findings.Fitted!);
        var first = models[0];
        string[] names = NamesOf(first);
        if (Array.Exists(models, model => !NamesOf(model).SequenceEqual(names)))
        {
            throw new StudyRefusal("the imputations differ in their rare categories, so their fits cannot be pooled; use broader ones");
        }

        var study = first.Study;
        long ofSurvival = (study.Analysis.Survival is null ? study.Counts.Rows : first.Events!.Value) - names.Length;
        double freedom = Math.Max(1, (long?)all[0].Result.Details["freedom"] ?? ofSurvival);
        var covariances = models.Select(model => CreateMatrix.DenseOfRowArrays(model.Covariance) * model.Dispersion);
        var pool = new RubinPool(Array.ConvertAll(models, model => model.Estimates), covariances, freedom);
        string method = MethodOf(design, cycles);
        var pooled = first with
        {
            Pool = pool,
            Covariance = pool.Covariance,
            Dispersion = 1,
            HasLikelihood = false,
            Risks = first.Risks is null ? null : RiskEstimates.Pool(Array.ConvertAll(models, model => model.Risks!), freedom),
            Methods = [method, .. first.Methods, "The fits were pooled by Rubin's rules"],
            Remarks = [.. first.Remarks, $"{method}."],
        };
        string[] events = study.Analysis.Survival is null
            ? []
            : [$"{first.Events:N0} events. Stratified by {study.Analysis.Strata!.Name}."];
        var findings = pooled.ToFindings(first.Title, DetailsOf(all), events);
        var information = InformationOf(pool, names);
        var imputed = ImputedOf(design, study.Counts.Rows);
        var printed = information.Rows.Select(row => new[] { row[0], $"{row[1]:0.000}", $"{row[2]:0}" });
        var result = findings.Result with
        {
            Tables = [.. findings.Result.Tables, information, imputed],
            Shown = [.. findings.Result.ShownTables, information with { Rows = [.. printed] }, imputed],
        };
        return findings with { Result = result };

        static string[] NamesOf(FittedModel model) => Array.ConvertAll(model.Fit.Columns, column => column.Name);
    }

    private static JsonObject DetailsOf(StudyFindings[] all)
    {
        var first = all[0].Result.Details;
        var details = new JsonObject { ["imputations"] = all.Length };
        foreach (string field in CommonFields.Where(field => first[field] is not null))
        {
            details[field] = first[field]!.DeepClone();
        }

        foreach (string field in MeanFields.Where(field => first[field] is not null))
        {
            details[field] = all.Average(findings => (double?)findings.Result.Details[field]);
        }

        return details;
    }

    private static string MethodOf(ChainDesign design, int cycles)
    {
        if (design.Columns is [])
        {
            return "No value had to be imputed";
        }

        var imputation = design.Imputation;
        string columns = Prose.List(design.Columns.Select(NameOf));
        if (design.Models[^1].Column is not null)
        {
            return $"Missing values of {columns} were imputed {imputation.Count} times by {cycles} cycles of linear and logistic models "
                + "over all sites, from the outcome and the other covariates, with a random intercept for each site";
        }

        string auxiliary = imputation.Auxiliary is [] ? "" : $" extended by {Prose.List(imputation.Auxiliary.Select(v => v.Name))}";
        return $"Missing values of {columns} were imputed {imputation.Count} times by {cycles} cycles of substantive-model-compatible "
            + $"imputation over all sites, from the analysis model{auxiliary} and a model of each column given the other covariates, "
            + "with a random intercept for each site";

        static string NameOf(IncompleteColumn column) =>
            $"{column.Source.Name}{(column.IsOfUnits ? " (once for each person or group)" : "")}";
    }

    private static ResultTable InformationOf(RubinPool pool, string[] names)
    {
        var rows = names.Select((name, i) => new object?[] { name, pool.MissingInformationOf(i), pool.FreedomOf(i) });
        return new ResultTable("missing-information", "Fraction of missing information", ["term", "fraction", "df"], [.. rows]);
    }

    private static ResultTable ImputedOf(ChainDesign design, long rows)
    {
        var columns = design.Columns.OrderBy(column => column.Source.Field);
        var counts = columns.Select(column => new object?[] { column.Source.Name, rows - column.Rows, column.Sites });
        return new ResultTable("imputed", "Imputed values", ["column", "imputed", "sites with values"], [.. counts]);
    }
}
