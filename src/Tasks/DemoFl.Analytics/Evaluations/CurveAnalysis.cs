using DemoFl.Analytics.Studies;
using DemoFl.Rounds;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Evaluations;

/// <summary>The rounds of a validation at level audited, on one model's log odds of one class.</summary>
/// <param name="minRows">The minimum count m.</param>
/// <param name="examples">The examples at all sites, which the evaluation has counted.</param>
internal sealed class CurveAnalysis(int minRows, long examples)
    : Analysis(new StudyQuestion(ValidationAnalysis.Name, Columns, IsStrict: false, minRows))
{
    /// <summary>The longest answer of a round in 64-bit words.</summary>
    public const int MaxWords = 1 + (ExactSum.Words * Values);

    private const int Values = (ScoreBins.MaxCounts / ExactSum.Words) + 1;
    private const string Columns = """{"fields": [{"name": "score", "type": "number"}]}""";

    /// <summary>The score and the outcome. They are in no table, so a site supplies their values.</summary>
    public static readonly ScoredRows Scored = new("", Variable("score"), new("binomial", Variable("label")), IsCalibrated: true);

    public override IEnumerable<RowExpression> Variables => [];

    public override bool CountsOwnRows => true;

    public override long MaxValues => Values;

    public override async Task<StudyFindings> RunAsync(Study study)
    {
        study = study.With(study.Counts with { Rows = examples });
        if ((await study.Cells.HaveEnoughAsync(Scored.Outcome.CellsOf(Tabulation.Of()))).Contains(false))
        {
            throw new StudyRefusal($"too few examples are in the class, or outside it ({study.SmallCells.Minimum}); add sites or examples");
        }

        var bins = await ScoreBins.OfAsync(study, Scored.Score);
        var groups = await RiskGroups.OfAsync(study, Scored, bins);
        var binned = await RocArea.PooledAsync(study, Scored, bins, groups);
        var area = await RocArea.RefineAsync(binned, study, Scored, bins, groups);
        var calibration = await ScoreMeasures.OfAsync(Summation.Pooled(study), Scored, bins);
        return new CurveFindings(study, bins, groups, [area, .. calibration]);
    }

    private static RowExpression Variable(string name) => new(FieldType.Number, _ => double.NaN) { Name = name, Key = name };
}

/// <summary>The findings of a <see cref="CurveAnalysis"/>. Their result is empty, because the evaluation writes one report.</summary>
internal sealed record CurveFindings(Study Study, ScoreBins Bins, RiskGroups Groups, Measure[] Measures)
    : StudyFindings(Study, new TaskResult("", []));
