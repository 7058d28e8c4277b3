using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.BySite;

/// <summary>Each site's estimate of a model's first term, from a fit of the whole model to its own rows.</summary>
/// <param name="model">The pooled model.</param>
/// <param name="effect">Its first term.</param>
internal sealed class SiteEstimates(FittedModel model, ExposureEffect effect)
{
    private const string Events = "events";

    private readonly Study _study = model.Study;
    private readonly RowExpression[] _contrasts = model.Design.Terms.First().Columns;

    private RowExpression Exposure => model.Design.Variables[model.Formula.Terms[0][0]];

    public SiteAnalysis ToAnalysis()
    {
        FigureGroup[] groups = [.. effect.Estimates.Zip(effect.Contrasts, GroupOf)];
        FigureGroup[] events = model.Events is { } count ? [new(Events, [new(Events, count)]) { IsEvents = true }] : [];
        string weights = _study.Analysis.Propensity is null ? "" : " and propensity weights";
        var sheet = new SiteSheet("Estimates by site", _study.Counts.Rows, [.. groups, .. events])
        {
            Forest = new(model.Ratio ?? "coefficient", [.. groups.Select(group => group.Pooled[0].Name)])
            {
                IsRatio = model.Ratio is not null,
                Caption = [$"{effect.Adjustment}."],
            },
            Method = $"Each site also fitted the model to its own rows, with the pooled categories{weights}",
        };
        return new SiteAnalysis(sheet, GroupsAt);
    }

    private FigureGroup GroupOf(Coefficient pooled, string heading)
    {
        string name = effect.Reference is null ? effect.Label : $"{effect.Label}: {pooled.Name} against {effect.Reference}";
        var figures = FiguresOf(name, pooled);
        return new FigureGroup(name, figures)
        {
            Heading = heading,
            Lines = [new($"{figures[^1].Name} (95 % CI)", own => FigureGroup.TextOf(own[^1]))],
        };
    }

    private Measure[] FiguresOf(string name, Coefficient estimate)
    {
        Measure coefficient = new($"coefficient of {name}", estimate.Value, estimate.Error) { Low = estimate.Low, High = estimate.High };
        var ratio = new Measure($"{model.Ratio} of {name}", Math.Exp(estimate.Value))
        {
            Low = Math.Exp(estimate.Low),
            High = Math.Exp(estimate.High),
        };
        return model.Ratio is null ? [coefficient] : [coefficient, ratio];
    }

    private OwnGroup[] GroupsAt(StudyRows rows)
    {
        var fit = new OwnFit(model, rows).Run(_contrasts);
        string? objection = ObjectionTo(rows, fit);
        var estimates = Array.ConvertAll(_contrasts, column => new OwnGroup(FiguresOf(column.Name, fit.EstimateOf(column)), objection));
        if (model.Events is null)
        {
            return estimates;
        }

        // A site without an estimate has passed no rule, so its events need their own.
        Measure events = new(Events, rows[model.Outcome].Count(happened => happened != 0));
        return [.. estimates, new OwnGroup([events], objection ?? SiteAnalysis.ObjectionTo(model.Outcome, isEvent: true, _study, rows))];
    }

    /// <summary>The pooled model's rules, as far as they concern the coefficients that leave.</summary>
    private string? ObjectionTo(StudyRows rows, OwnEstimates fit)
    {
        if (!fit.HasComparison && !_study.IsStrict)
        {
            return null;
        }

        bool isEvent = model.Family is FormulaModel.Cox or "binomial" && _study.Analysis is not GlmAnalysis { AllowsProportions: true };
        string? ofOutcome = SiteAnalysis.ObjectionTo(model.Outcome, isEvent, _study, rows);
        if ((ofOutcome ?? SiteAnalysis.ObjectionToValues(Exposure, _study, rows)) is { } ofCounts)
        {
            return ofCounts;
        }

        if (fit.ComparedRows < Math.Max(_study.MinRows, DesignMatrix.RowsPerCoefficient * fit.Width))
        {
            return $"too few of your rows are compared for {fit.Width} coefficients, which need {DesignMatrix.RowsPerCoefficient} each";
        }

        if (_study is { IsStrict: true, Analysis.Survival: not null } && HasSingleEvent(rows))
        {
            return "a term singles out one of your events";
        }

        return fit.IsDominated ? "one of your persons dominates the weights" : null;
    }

    private bool HasSingleEvent(StudyRows rows) =>
        CoxAnalysis.EventsApart(rows, model.Outcome, CoxAnalysis.TestedColumnsOf(model.Design)).Contains(1);
}
