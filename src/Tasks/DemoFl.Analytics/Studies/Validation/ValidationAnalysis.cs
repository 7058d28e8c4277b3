using System.Text.Json.Nodes;
using DemoFl.Analytics.BySite;
using DemoFl.Rounds;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The discrimination and calibration of a score. The analyst chooses the score, and so the weight of each row's outcome in the sums. No
/// automatic rule bounds what those reveal, so there is no level strict.
/// </summary>
internal sealed class ValidationAnalysis : Analysis
{
    public const string Name = "validate";

    private readonly ScoreSource _source;

    public ValidationAnalysis(StudyQuestion question)
        : base(question)
    {
        if (question.IsStrict)
        {
            throw new FormatException(
                "A score can single out a row, so task validate has no level strict. Ask in a plan that the owners approve, or at "
                    + "level audited."
            );
        }

        if (Propensity is not null)
        {
            throw StudyState.Invalid();
        }

        _source = ScoreSource.Of(this);
    }

    public override IEnumerable<RowExpression> Variables => _source.Variables;

    public override IEnumerable<RowExpression> Required => _source.Required;

    public override IEnumerable<RowExpression> Events => _source.Outcome.HasEvents ? [_source.Outcome.Value] : [];

    public override IEnumerable<ValueRule> ValueRules => base.ValueRules.Concat(_source.ValueRules);

    public override IEnumerable<Products> Weights => _source.Weights;

    public override RowExpression? Unit => _source.Unit;

    public override bool AllowsForUnit => false;

    public override SurvivalOutcome? Survival => _source.Outcome.Times;

    /// <summary>Risks are compared only within a site's risk sets.</summary>
    public override bool PoolsWeights => Survival is null;

    public override long MaxValues => (ScoreBins.MaxCounts / ExactSum.Words) + 1 + _source.MaxValues;

    /// <inheritdoc cref="ScoreSource.Covariates"/>
    public IEnumerable<RowExpression> Covariates => _source.Covariates;

    /// <summary>Whether a fitted model says which category of the outcome is the event.</summary>
    public bool TakesModelsEvent => _source is FittedScore fitted && fitted.NamesEventOf(this);

    public IEnumerable<Diagnostic> UnitsInOneSchema() => _source is FittedScore fitted ? fitted.UnitsInOneSchema(this) : [];

    public bool IsWrittenScore(RowExpression expression) => _source is PublishedScore written && written.ScoreKey == expression.Key;

    public IEnumerable<Diagnostic> UnknownCategories() => _source is FittedScore fitted ? fitted.UnknownCategories(this) : [];

    public override async Task<StudyFindings> RunAsync(Study study)
    {
        var scored = await _source.ScoreAsync(study);
        var outcome = scored.Outcome;
        long? events = await outcome.CountEventsAsync(study);
        var bins = await ScoreBins.OfAsync(study, scored.Score);
        var groups = await RiskGroups.OfAsync(study, scored, bins);
        Measure[] measures =
        [
            .. outcome.IsBinary ? [await RocArea.PooledAsync(study, scored, bins, groups)] : (Measure[])[],
            .. await ScoreMeasures.OfAsync(Summation.Pooled(study), scored, bins),
        ];
        measures = Shown(study, measures);
        if (Array.Exists(measures, measure => measure is { Name: ScoreMeasures.Slope, Value: double.NaN }))
        {
            study.Diagnostics.Add(
                StudyCodes.CalibrationSlopeUndefined.Of(
                    "The calibration slope is undefined: the score separates the outcome, or one row dominates its fit."
                )
            );
        }

        if (outcome.HasEvents && measures[0].Value + (Inference.Z * measures[0].Error) < 0.5)
        {
            study.Diagnostics.Add(
                StudyCodes.ScoreReversed.Of(
                    $"The {measures[0].Name} is below 0.5: the score falls with the risk of {outcome.Event}. "
                        + "Check the event and the score's sign."
                )
            );
        }

        var bySite = BySite(study, scored, bins, measures);
        await study.Sums.AskAsync(StudyRound.DryRun with { OwnFigures = bySite });
        var table = new ResultTable("measures", "Measures", Measure.Columns, Array.ConvertAll(measures, measure => measure.Cells));
        var printed = table with { Columns = ["measure", "estimate", "95 % CI"], Rows = Array.ConvertAll(measures, PrintedRow) };
        ResultTable[] roc = outcome.IsBinary ? [groups.Roc()] : [];
        string title = scored.Title + (events is null ? "" : $" (event: {outcome.Event})");
        var result = new TaskResult(title, [table, groups.Table(), .. roc])
        {
            Heading = $"Performance of the predictions of {study.Labels.InWords(outcome.Value)}",
            Subheading = title,
            Methods = [$"{scored.Title} used these measures: {Prose.List(measures.Select(measure => measure.Name))}"],
            Shown = [printed, groups.Table()],
            Details = new JsonObject
            {
                ["family"] = outcome.Family,
                ["events"] = events,
                ["outcomeEvent"] = events is null ? null : outcome.Event,
                ["bins"] = bins.Sizes.Length,
            },
            Notes = [.. scored.Notes, .. Notes(study, scored, bins, groups, events)],
            Figure = groups.Figure(),
            Model = scored.Model,
        };
        return new StudyFindings(study, result) { BySite = bySite };
    }

    /// <summary>The errors take the rows as independent, so they are left out if those are not.</summary>
    private static Measure[] Shown(Study study, Measure[] measures) =>
        study.Counts.HasDependentRows ? Array.ConvertAll(measures, measure => new Measure(measure.Name, measure.Value)) : measures;

    private static object?[] PrintedRow(Measure measure)
    {
        object estimate = double.IsNaN(measure.Value) ? "undefined" : measure.Value;
        return [measure.Name, estimate, measure.Interval];
    }

    /// <summary>The same measures on each site's rows. They are one group, because each of them tells about the outcomes.</summary>
    private static SiteAnalysis BySite(Study study, ScoredRows scored, ScoreBins bins, Measure[] pooled)
    {
        var outcome = scored.Outcome;
        var sheet = new SiteSheet("Measures by site", study.Counts.Rows, [new FigureGroup("the measures", pooled)])
        {
            Forest = outcome.HasEvents
                ? new(pooled[0].Name, [pooled[0].Name]) { Origin = 0.5 }
                : new(ScoreMeasures.Slope, [ScoreMeasures.Slope]) { Origin = 1 },
            Method = "Each site also computed the same measures on its own rows",
        };
        return new SiteAnalysis(sheet, rows => [new OwnGroup(MeasuresAt(rows), ObjectionAt(rows))]);

        string? ObjectionAt(StudyRows rows) => SiteAnalysis.ObjectionTo(outcome.Value, outcome.HasEvents, study, rows);

        Measure[] MeasuresAt(StudyRows rows)
        {
            // Sums at one site are at hand, so the task has completed.
            var others = ScoreMeasures.OfAsync(Summation.At(rows), scored, bins).GetAwaiter().GetResult();
            return Shown(study, outcome.IsBinary ? [RocArea.At(rows, scored), .. others] : others);
        }
    }

    private IEnumerable<string> Notes(Study study, ScoredRows scored, ScoreBins bins, RiskGroups groups, long? events)
    {
        if (scored.Outcome.IsBinary)
        {
            yield return $"{events:N0} events. The AUC compares rows across sites, in {bins.Sizes.Length} bins of the score, within which "
                + "rows count as tied. Its interval approximates DeLong's.";
        }
        else if (scored.Outcome is { Times: not null, Strata.Name: var strata })
        {
            yield return $"{events:N0} events. Only rows of the same {strata} are compared, so the C-index is not that of the pooled rows.";
        }

        yield return scored.IsCalibrated
            ? "A perfectly calibrated score has a slope of 1. Groups are tenths of the rows by score, merged where a cell is too small."
            : "The score only ranks rows, so there is no calibration.";
        if (scored is { IsCalibrated: true, Outcome.Times: not null })
        {
            yield return "Predicted and observed are events per row. Predictions use each site's own baseline hazard.";
        }

        if (groups.Totals is [_])
        {
            yield return "The rows do not suffice for two groups, so there is no figure.";
        }

        if (Unit is not null && !study.Counts.HasDependentRows)
        {
            yield return $"Intervals take the rows of one {Unit.Name} as independent.";
        }
    }
}
