using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Evaluations;

/// <summary>The rounds of a validation at level audited, on one model's log odds of one class. Creating it replays them.</summary>
internal sealed class ClassCurve : Analysis
{
    /// <summary>The longest answer of a round in 64-bit words.</summary>
    public const int MaxWords = 1 + (ExactSum.Words * Values);

    private const int Values = (ScoreBins.MaxCounts / ExactSum.Words) + 1;
    private const string Columns = """{"fields": [{"name": "score", "type": "number"}]}""";

    private static readonly ScoredRows Scored = new("", Variable("score"), new("binomial", Variable("label")), IsCalibrated: true);

    private readonly long _examples;
    private ScoreBins? _bins;

    /// <param name="state">The evaluation, with its totals.</param>
    /// <param name="model">The model's index.</param>
    /// <param name="label">The class.</param>
    /// <param name="sums">The curve's aggregates; null before its first round. The roll call stands for a study's dry run.</param>
    public ClassCurve(EvaluationState state, int model, int label, double[][]? sums)
        : base(new StudyQuestion(ValidationAnalysis.Name, Columns, IsStrict: false, state.Request.MinRows))
    {
        (Model, Label) = (model, label);
        _examples = (long)state.Totals[model][0].Count;
        var replayed = new StudyState(StudyState.Current, Question, state.Parties, sums ?? [new double[1]]);
        Study = new Study(replayed with { Revision = StudyState.CurrentRevision }, this);
    }

    public int Model { get; }

    public int Label { get; }

    public Study Study { get; }

    /// <summary>Null until the last round, and after a refusal.</summary>
    public RiskGroups? Groups { get; private set; }

    /// <summary>The AUC, and then the measures of calibration; empty as long as there are no <see cref="Groups"/>.</summary>
    public Measure[] Measures { get; private set; } = [];

    public override IEnumerable<RowExpression> Variables => [];

    public override bool CountsOwnRows => true;

    public override long MaxValues => Values;

    public override async Task<TaskResult> RunAsync(Study study)
    {
        study.Rows = _examples;
        if ((await study.HaveEnoughAsync(Scored.Outcome.CellsOf(Tabulation.Of()))).Contains(false))
        {
            throw new StudyRefusal($"too few examples are in the class, or outside it ({study.Minimum}); add sites or examples");
        }

        _bins = await ScoreBins.OfAsync(study, Scored.Score);
        var groups = await RiskGroups.OfAsync(study, Scored, _bins);
        var binned = await RocArea.PooledAsync(study, Scored, _bins, groups);
        var area = await RocArea.RefineAsync(binned, study, Scored, _bins, groups);
        Measures = [area, .. await ScoreMeasures.OfAsync(Summation.Pooled(study), Scored, _bins)];
        Groups = groups;
        return new TaskResult("", []);
    }

    /// <summary>A site's words of the next round; none after the last.</summary>
    public long[] Answer(ExampleScores? scores) => Study.Next?.Answer(RowsOf(scores)) ?? [];

    /// <summary>The curve's aggregates with that round's sum.</summary>
    public double[][] SumsAfter(long[] sum) => Study.Next is { } round ? [.. Study.State.Sums, round.Decode(sum)] : Study.State.Sums;

    /// <summary>The exact <see cref="Measures"/> of one site. With one class, its AUC and its fits are undefined.</summary>
    public Measure[] At(ExampleScores? scores)
    {
        if (scores is null)
        {
            return Array.ConvertAll(Measures, pooled => new Measure(pooled.Name, double.NaN));
        }

        // Sums at one site are at hand, so the task has completed.
        var rows = RowsOf(scores);
        return [RocArea.At(rows, Scored), .. ScoreMeasures.OfAsync(Summation.At(rows), Scored, _bins!).GetAwaiter().GetResult()];
    }

    private static RowExpression Variable(string name) => new(FieldType.Number, _ => double.NaN) { Name = name, Key = name };

    /// <summary>The rows last for one answer, so that a node keeps nothing but the scores. No round draws noise.</summary>
    private StudyRows RowsOf(ExampleScores? scores)
    {
        var table = OwnerTable.Of(scores?.Count ?? 0, [], salt: 0);
        var rows = new StudyRows(table, table.All, missing: 0, new CountNoise(OwnerBook.Transient().Key));
        Study.SiteVariables[Scored.Score.Key] = _ => scores?.LogOddsOf(Label) ?? [];
        Study.SiteVariables[Scored.Outcome.Value.Key] = _ => scores?.IndicatorOf(Label) ?? [];
        Study.SupplyVariablesTo(rows);
        return rows;
    }
}
