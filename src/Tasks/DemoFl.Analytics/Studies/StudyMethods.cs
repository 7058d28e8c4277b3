namespace DemoFl.Analytics.Studies;

/// <summary>Writes the paragraph of methods. Each sentence follows from the question and the fit, and has no full stop.</summary>
internal static class StudyMethods
{
    /// <summary>Adds the sentences about the sites, the cohort and disclosure control to those of the analysis.</summary>
    public static TaskResult AddTo(TaskResult result, Study study) =>
        result with
        {
            // A regression without a formula selects its own rows, and has no such paragraph.
            Methods = study.Analysis.CountsOwnRows ? [] : [.. OfCohort(study, result), .. result.Methods, .. OfProtection(study)],
            Subheading = string.Join("; ", SubheadingOf(result, study)),
        };

    /// <summary>Joins several questions' methods. A sentence that does not hold for all of them names those for which it does.</summary>
    public static string[] Join(IReadOnlyList<(string Name, TaskResult Result)> questions)
    {
        // A new sentence goes before the next one that its question shares with the others, so that every question's order is kept.
        List<string> sentences = [];
        foreach (var (_, result) in questions)
        {
            int position = sentences.Count;
            foreach (string sentence in result.Methods.Reverse())
            {
                if (!sentences.Contains(sentence))
                {
                    sentences.Insert(position, sentence);
                }

                position = sentences.IndexOf(sentence);
            }
        }

        return [.. sentences.Select(Attributed)];

        string Attributed(string sentence)
        {
            string[] names = [.. questions.Where(question => question.Result.Methods.Contains(sentence)).Select(question => question.Name)];
            return names.Length == questions.Count ? sentence : $"{sentence} ({string.Join(", ", names)})";
        }
    }

    /// <summary>The sentences about a model's errors and tests.</summary>
    public static IEnumerable<string> OfInference(FittedModel model)
    {
        if (model.Formula.Groups.Cluster is { } cluster)
        {
            yield return $"Standard errors were clustered by {cluster.Name}{(cluster.Fields.IsEmpty ? "" : " within each site")}";
        }
        else if (model.IsRobust)
        {
            yield return "Standard errors came from the robust (sandwich) estimator";
        }

        string distribution = model.Freedom is null && model.Pool is null ? "the normal approximation (Wald)" : "the t distribution";
        string refits = model.Freedom is null ? "likelihood-ratio" : "F";
        yield return $"The coefficients' 95 % confidence intervals and two-sided p-values used {distribution}, "
            + $"and terms were assessed by {(model.HasLikelihoodTests ? refits : "Wald")} tests";
    }

    private static IEnumerable<string> SubheadingOf(TaskResult result, Study study)
    {
        if (result.Subheading is not "")
        {
            yield return result.Subheading;
        }

        if (study.State.Question.Where is { } where)
        {
            yield return $"where {where}";
        }

        if (study.Analysis.Propensity is { } propensity)
        {
            yield return $"weighted for the {propensity.Estimand}";
        }
    }

    private static IEnumerable<string> OfCohort(Study study, TaskResult result)
    {
        var question = study.State.Question;
        string sites = result.Details["sitesWithRows"]?.ToString() ?? $"{study.State.Parties.Length}";
        yield return $"Data from {sites} sites were analysed with DemoFl, which adds up the sites' sums and pools no rows";
        if (question.Where is { } where)
        {
            yield return $"Rows were included if {where}";
        }

        if (study.Analysis.Imputation is not null)
        {
            yield return "Rows with a missing outcome were left out";
        }
        else if (study.IsStrict || study.Analysis.Required.Count() >= study.Analysis.Variables.Count())
        {
            yield return "Rows with a missing value in a variable of the analysis were left out";
        }
        else
        {
            yield return study.Analysis is TableOne
                ? "Each variable was described on the rows that have it"
                : "Rows with missing predictors were kept, and scored by the model's own rule for them";
        }

        if (question.Complete is { } complete)
        {
            yield return $"Rows had to be complete in {complete}";
        }

        if (question.Weights is { } weights)
        {
            yield return $"Rows were weighted by {weights}";
        }

        if (study.Weighting is { Propensity: var propensity } fit)
        {
            yield return study.Analysis.Imputation is null
                ? "Rows had to be complete in the variables of the propensity model"
                : "The propensity model was fitted in each imputation";
            string weighting = propensity.IsOfTreated
                ? "weights of 1 for the treated and the odds of treatment for the controls"
                : "the inverse probability of treatment";
            yield return $"Weighted estimates of the {propensity.Estimand} used {weighting}, from the logistic model {fit.Formula}";
        }
    }

    private static IEnumerable<string> OfProtection(Study study)
    {
        if (study.Labels.MergedToJson() is { Count: > 0 } merged)
        {
            yield return $"Rare categories of {Prose.List(merged.Select(variable => variable.Key))} were merged";
        }

        yield return $"Disclosure control used a minimum count of {study.MinRows}{(study.IsStrict ? ", checked on noisy counts" : "")}";
    }
}
