using DemoFl.Analytics.Studies;
using DemoFl.Learning;

namespace DemoFl.Analytics.Plans;

/// <summary>Draws one forest plot for the models of a plan that estimate the same effect on different rows.</summary>
internal static class SubgroupForest
{
    /// <summary>A result with only a figure and notes for each such effect.</summary>
    public static IEnumerable<TaskResult> Of(IEnumerable<(string Name, Study Study)> questions) =>
        from question in questions
        where question.Study.Exposure is not null
        group question by question.Study.Exposure!.Key into models
        where models.Select(model => model.Study.State.Question.Where).Distinct().Count() > 1
        select Draw([.. models]);

    private static TaskResult Draw((string Name, Study Study)[] models)
    {
        var effect = models[0].Study.Exposure!;
        bool hasOneContrast =
            models.SelectMany(model => model.Study.Exposure!.Estimates).DistinctBy(estimate => estimate.Name).Count() == 1;
        List<ModelLine> lines = [];
        List<Coefficient> estimates = [];
        foreach (var (name, study) in models)
        {
            string subgroup = $"{name} (n = {study.Rows:N0})";
            lines.AddRange(hasOneContrast ? [] : [new ModelLine(subgroup)]);
            foreach (var estimate in study.Exposure!.Estimates)
            {
                lines.Add(new ModelLine(hasOneContrast ? subgroup : $"  {estimate.Name}") { Column = estimates.Count });
                estimates.Add(estimate);
            }
        }

        string compared = hasOneContrast ? effect.Estimates[0].Name : "each category";
        return new TaskResult($"{Prose.Capitalised(effect.Ratio ?? "coefficient")} of {effect.Label} by subgroup", [])
        {
            Subheading = effect.Reference is null ? "for an increase of 1" : $"{compared} against {effect.Reference}",
            Figure = ForestPlot.Of([.. lines], [.. estimates], effect.Ratio),
            Notes =
            [
                .. models.Select(model => $"{model.Name}: {model.Study.Result!.Subheading}"),
                "Each subgroup has a model of its own. To test whether the effects differ, fit one model with an interaction.",
            ],
        };
    }
}
