using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The forest plot of one model's coefficients, and the words for its adjustment.</summary>
internal static class ModelForest
{
    /// <param name="model">The model.</param>
    /// <param name="coefficients">One for each column of its design.</param>
    /// <param name="tests">The tests of its terms, with the p-value last.</param>
    public static string Of(FittedModel model, Coefficient[] coefficients, ResultTable tests)
    {
        var lines = model.Design.LinesOf(model.Study.FigureLabels).Skip(model.Design.HasIntercept ? 1 : 0).Select(LineOf);
        string events = model.Events is { } count ? $", {count:N0} events" : "";
        string terms = model.Formula.Terms.Length > 1 ? "Each estimate is adjusted for the other terms" : "Not adjusted for covariates";
        string[] caption = [$"n = {model.Study.Counts.Rows:N0}{events}. {WithDesign(terms, model)}.", .. Interactions(model, tests)];
        return new ForestPlot([.. lines], model.Ratio ?? "coefficient", model.Ratio is not null).ToSvg(
            caption.Concat(HeterogeneityOf(model))
        );

        ForestLine LineOf(ModelLine line)
        {
            var kind = line switch
            {
                { Column: not null } => ForestLineKind.Estimate,
                { IsReference: true } => ForestLineKind.Reference,
                _ => ForestLineKind.Heading,
            };
            return new(kind, line.Label.Trim()) { Estimate = line.Column is { } i ? coefficients[i] : null, IsIndented = line.IsCategory };
        }
    }

    /// <summary>A sentence without its full stop on the covariates, strata and weights behind the effect of the first term.</summary>
    public static string AdjustmentOf(FittedModel model)
    {
        var covariates = model.Formula.Terms.Skip(1).SelectMany(term => term).Select(variable => model.Formula.Variables[variable]);
        string[] names = [.. covariates.Select(model.Study.Labels.InWords).Distinct()];
        return WithDesign(names is [] ? "Not adjusted for covariates" : $"Adjusted for {Prose.List(names)}", model);
    }

    private static string WithDesign(string covariates, FittedModel model)
    {
        var analysis = model.Study.Analysis;
        List<string> clauses = [covariates];
        if (analysis.Strata is { } strata)
        {
            clauses.Add($"stratified by {strata.Name}");
        }

        if (model.Formula.Groups.Random is { } group)
        {
            clauses.Add($"with a random intercept for each {group.Name}");
        }

        if (analysis.Propensity is { } propensity)
        {
            string treatment = model.Study.Labels.InWords(propensity.Model.Outcome);
            clauses.Add($"weighted by the propensity score of {treatment}, for the {model.Study.FigureLabels.OfEstimand(propensity)}");
        }

        if (analysis.Question.Weights is { } weights)
        {
            clauses.Add($"weighted by {weights}");
        }

        return string.Join("; ", clauses);
    }

    private static IEnumerable<string> Interactions(FittedModel model, ResultTable tests)
    {
        foreach (int[] term in model.Formula.Terms.Where(term => term.Length > 1))
        {
            string name = model.Design.NameOf(term);
            var labels = term.Select(variable => model.Study.FigureLabels.Of(model.Design.Variables[variable]));
            foreach (var test in tests.Rows.Where(test => Equals(test[0], name)))
            {
                yield return $"Test for the interaction of {Prose.List(labels)}: {ProbabilityIn(test)}.";
            }
        }
    }

    /// <summary>The tests of the first term. Their columns are the term, Q, its degrees of freedom, I² and p.</summary>
    private static IEnumerable<string> HeterogeneityOf(FittedModel model)
    {
        var tables = model.FurtherTests.Where(table => table.Name == Heterogeneity.Table);
        foreach (var test in tables.SelectMany(table => table.Rows))
        {
            foreach (var (index, column) in model.Design.Columns.Index())
            {
                if (Equals(test[0], column.Name) && IsOfFirstTerm(column))
                {
                    yield return $"Heterogeneity between sites for {LabelOf(model, index)}: {ProbabilityIn(test)}; I² = {test[3]:0} %.";
                }
            }
        }

        bool IsOfFirstTerm(RowExpression column) => model.Design.Terms.First().Columns.Contains(column);
    }

    /// <summary>A column's label outside its table, where a category such as "yes" needs its variable.</summary>
    private static string LabelOf(FittedModel model, int column)
    {
        var lines = model.Design.LinesOf(model.Study.FigureLabels).ToList();
        int own = lines.FindIndex(line => line.Column == column);
        int variable = lines.FindLastIndex(own, line => !line.IsCategory);
        return own == variable ? lines[own].Label : $"{lines[variable].Label}, {lines[own].Label.Trim()}";
    }

    private static string ProbabilityIn(IReadOnlyList<object?> test) => TestResult.StatementOf((double)test[^1]!);
}
