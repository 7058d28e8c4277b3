using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The effect of a model's first term, which a plan's report compares between subgroups.</summary>
/// <param name="Key">Equal for effects on the same scale: the same kind of model, outcome, exposure and reference category.</param>
/// <param name="Label">The exposure, for people.</param>
/// <param name="Reference">Its reference category; null for a number.</param>
/// <param name="Ratio">See <see cref="FittedModel.Ratio"/>.</param>
/// <param name="Estimates">One for each other category, named by its label, or one for a number.</param>
internal sealed record ExposureEffect(string Key, string Label, string? Reference, string? Ratio, Coefficient[] Estimates)
{
    /// <summary>The heading of each estimate in a figure.</summary>
    public required string[] Contrasts { get; init; }

    /// <summary>See <see cref="ModelForest.AdjustmentOf"/>.</summary>
    public required string Adjustment { get; init; }

    /// <summary>Equal for models that are adjusted and weighted alike. The words of <see cref="Adjustment"/> name only columns.</summary>
    public required string AdjustmentKey { get; init; }

    /// <inheritdoc cref="FittedModel.Events"/>
    public long? Events { get; init; }

    /// <summary>Null if the term's coefficients mean something else in each subgroup, or are not its whole effect.</summary>
    public static ExposureEffect? Of(FittedModel model, ModelLine[] lines, Coefficient[] coefficients)
    {
        var formula = model.Formula;
        if (formula.Terms is not [[var first], .. var others] || formula.TimeVarying.Count > 0)
        {
            return null;
        }

        var exposure = formula.Variables[first];
        bool isInOtherTerms = others.SelectMany(term => term).Any(variable => formula.Variables[variable].Fields.Overlaps(exposure.Fields));
        if (isInOtherTerms || formula.Splines.ContainsKey(exposure.Key) || formula.IsScaled(exposure) || model.Outcome.Scaling is not null)
        {
            return null;
        }

        var ofTerms = lines.Skip(model.Design.HasIntercept ? 1 : 0);
        var own = ofTerms.TakeWhile((line, i) => i == 0 || line.IsCategory).ToList();
        string label = model.Study.Labels.Of(exposure);
        string? reference = own.Find(line => line.IsReference)?.Label.Trim();
        if (own is [] || own[0].Label != label || (exposure.HasLevels && reference is null))
        {
            return null;
        }

        var times = model.Study.Analysis.Survival?.Variables.Select(variable => variable.Key) ?? [];
        string?[] key =
        [
            model.Family,
            model.Study.Analysis.Question.Competing,
            model.Outcome.Key,
            model.Event,
            exposure.Key,
            reference,
            .. times,
            .. formula.Offsets.Select(o => o.Key),
        ];
        var estimates = own.Where(line => line.Column is not null)
            .Select(line => coefficients[line.Column!.Value] with { Name = line.Label.Trim() });
        return new ExposureEffect(string.Join('\n', key), label, reference, model.Ratio, [.. estimates])
        {
            Contrasts = ContrastsOf(model.Design.Variables[first], model.Study.FigureLabels),
            Adjustment = ModelForest.AdjustmentOf(model),
            AdjustmentKey = AdjustmentKeyOf(model.Formula, model.Study),
            Events = model.Events,
        };
    }

    private static string AdjustmentKeyOf(ModelFormula formula, Study study) =>
        string.Join(
            '\n',
            formula.KeyOfTerms(first: 1),
            study.Analysis.Strata?.Name,
            formula.Groups.Random?.Key,
            study.Analysis.Question.Weights,
            study.Weighting?.Key
        );

    private static string[] ContrastsOf(RowExpression exposure, FigureLabels labels)
    {
        string name = labels.Of(exposure);
        string[] categories = [.. exposure.Levels.Select((_, level) => labels.Of(exposure, level))];
        return categories is [var reference, .. var others]
            ? Array.ConvertAll(others, category => $"{name}: {category} against {reference}")
            : [$"{name}, for an increase of 1"];
    }
}
