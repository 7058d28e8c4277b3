using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Plans;

/// <summary>Draws one forest plot for the models of a plan that estimate the same effect on different rows.</summary>
internal sealed class SubgroupForest
{
    private readonly Subgroup[] _models;

    /// <summary>The models whose rows include those of all others, and which are adjusted like every subgroup.</summary>
    private readonly Subgroup[] _pooled;

    /// <summary>The models of the same rows that are adjusted differently, and so estimate something else.</summary>
    private readonly Subgroup[] _unlike;

    /// <summary>The others, in sets that share no person and are adjusted alike.</summary>
    private readonly List<List<Subgroup>> _partitions = [];

    /// <summary>The first model with each adjustment.</summary>
    private readonly Subgroup[] _adjustments;

    private SubgroupForest(Subgroup[] models)
    {
        _models = models;
        var overall = Array.FindAll(models, model => Array.TrueForAll(models, model.Contains));
        Subgroup[] subgroups = [.. models.Except(overall)];
        _pooled = Array.FindAll(overall, model => Array.TrueForAll(subgroups, model.IsAdjustedLike));
        _unlike = [.. overall.Except(_pooled)];
        _adjustments = [.. models.DistinctBy(model => model.Effect.AdjustmentKey)];
        foreach (var model in subgroups)
        {
            if (_partitions.Find(partition => partition.TrueForAll(model.IsComparableWith)) is { } found)
            {
                found.Add(model);
            }
            else
            {
                _partitions.Add([model]);
            }
        }
    }

    /// <summary>A result with only a figure and notes for each such effect.</summary>
    public static IEnumerable<TaskResult> Of(IEnumerable<(string Name, StudyFindings Findings)> questions)
    {
        var withExposure = questions.Where(question => question.Findings.Exposure is not null);
        foreach (var models in withExposure.GroupBy(question => question.Findings.Exposure!.Key))
        {
            var filters = models.Select(model => model.Findings.Study.State.Question.Where);
            if (filters.Distinct().Count() > 1)
            {
                var subgroups = models.Select(model => new Subgroup(model.Name, model.Findings));
                yield return new SubgroupForest([.. subgroups]).ToResult();
            }
        }
    }

    private TaskResult ToResult()
    {
        var effect = _models[0].Effect;
        var contrasts = _models
            .SelectMany(model => model.Effect.Estimates.Zip(model.Effect.Contrasts))
            .DistinctBy(c => c.First.Name)
            .ToList();
        ForestLine[] lines = [.. contrasts.SelectMany(contrast => LinesOf(contrast.First.Name, contrast.Second))];
        string compared = contrasts.Count == 1 ? effect.Estimates[0].Name : "each category";
        string measure = effect.Ratio ?? "coefficient";
        return new TaskResult($"{Prose.Capitalised(measure)} of {effect.Label} by subgroup", [])
        {
            Subheading = effect.Reference is null ? "for an increase of 1" : $"{compared} against {effect.Reference}",
            Figure = new ForestPlot(lines, measure, effect.Ratio is not null).ToSvg(_adjustments.Select(CaptionOf)),
            Notes =
            [
                .. _models.Select(model => $"{model.Name}: {model.Findings.Result.Subheading}"),
                "Each subgroup has a model of its own. Subgroups are tested for interaction by Cochran's Q if their filters exclude each "
                    + "other, they are adjusted alike, and no person has several rows. Otherwise, fit one model with an interaction.",
            ],
        };
    }

    /// <summary>Adjustments that have the same words are told apart by their formulas.</summary>
    private string CaptionOf(Subgroup model)
    {
        string words = model.Effect.Adjustment;
        if (_adjustments.Count(other => other.Effect.Adjustment == words) > 1)
        {
            var question = model.Study.State.Question;
            string?[] parts = [question.Formula, question.Propensity, question.MaxWeight is { } bound ? $"max-weight {bound}" : null];
            words += $" ({string.Join("; ", parts.OfType<string>())})";
        }

        return _adjustments.Length == 1 ? $"{words}." : $"{MarkOf(model)} {words}.";
    }

    private string MarkOf(Subgroup model) => $"[{Array.FindIndex(_adjustments, model.IsAdjustedLike) + 1}]";

    private List<ForestLine> LinesOf(string category, string heading)
    {
        List<ForestLine> lines = [new(ForestLineKind.Heading, heading)];
        foreach (var partition in _partitions)
        {
            ForestLine[] own = [.. partition.SelectMany(model => LineOf(model, category, ForestLineKind.Estimate))];
            var test = ForestLine.TestOf("Test for interaction", own.Select(line => line.Estimate));
            lines.AddRange(own);
            if (_pooled is [] && test is not [])
            {
                lines.Add(CombinedOf(Array.FindAll(own, line => line.Estimate!.Error > 0)));
            }

            lines.AddRange(test.Select(line => line with { IsIndented = true }));
        }

        lines.AddRange(_pooled.SelectMany(model => LineOf(model, category, ForestLineKind.Pooled)));
        ForestLine[] unlike = [.. _unlike.SelectMany(model => LineOf(model, category, ForestLineKind.Estimate))];
        return unlike is [] ? lines : [.. lines, new(ForestLineKind.Heading, "All subgroups, adjusted or weighted differently"), .. unlike];
    }

    private static ForestLine CombinedOf(ForestLine[] lines) =>
        new(ForestLineKind.Pooled, "Combined (inverse variance)")
        {
            Estimate = ForestLine.Combined(Array.ConvertAll(lines, line => line.Estimate!)),
            Rows = lines.Sum(line => line.Rows),
            Events = Array.Exists(lines, line => line.Events is null) ? null : lines.Sum(line => line.Events),
            IsIndented = true,
        };

    /// <summary>None if the subgroup lacks the category.</summary>
    private IEnumerable<ForestLine> LineOf(Subgroup model, string category, ForestLineKind kind) =>
        from estimate in model.Effect.Estimates
        where estimate.Name == category
        select new ForestLine(kind, _adjustments.Length == 1 ? model.Name : $"{model.Name} {MarkOf(model)}")
        {
            Estimate = estimate,
            Rows = model.Study.Counts.Rows,
            Events = model.Effect.Events,
            IsIndented = true,
        };
}
