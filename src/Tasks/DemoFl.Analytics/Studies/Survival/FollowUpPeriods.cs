using System.Globalization;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The periods in which the terms in <c>tt()</c> have effects of their own. A period's partial likelihood has only its events, so no row is
/// split as by R's <c>survSplit</c>.
/// </summary>
internal sealed class FollowUpPeriods
{
    private const int MaxPeriods = 10;

    private FollowUpPeriods(RowExpression period, double[] ends)
    {
        Period = period;
        string[] edges = ["0", .. ends.Select(end => ResultTable.TextOf(end)), "inf"];
        Labels = [.. edges.Zip(edges.Skip(1), (from, to) => $"({from}, {to}]")];
    }

    /// <summary>The period in which a row leaves. It is an expression, so the linear test compares it with other conditions.</summary>
    public RowExpression Period { get; }

    public string[] Labels { get; }

    /// <summary>Null if no effect changes over time.</summary>
    /// <exception cref="ExpressionException">The formula and the key do not fit each other.</exception>
    public static FollowUpPeriods? Of(ModelAnalysis model)
    {
        double[] ends = model.TimesOf(model.Question.Periods);
        if (model.Formula.TimeVarying.Count == 0)
        {
            return ends is [] ? null : throw new ExpressionException(model.Question.Periods!, "periods needs a term such as tt(arm)");
        }

        if (ends is [] or [0, ..] or { Length: >= MaxPeriods })
        {
            throw new ExpressionException(
                model.Question.Formula!,
                $"tt() gives an effect for each period; set periods to the 1 to {MaxPeriods - 1} times after 0 that divide them"
            );
        }

        string edges = string.Join(", ", ends.Select(end => end.ToString("R", CultureInfo.InvariantCulture)));
        string time = model.Formula.Response.Operands[^2].Source;
        return new FollowUpPeriods(model.Scope.Bind($"cut({time}, c(-Inf, {edges}, Inf))"), ends);
    }

    /// <summary>For each period, the outcome without the events of the others.</summary>
    public SurvivalOutcome[] OutcomesOf(SurvivalOutcome outcome)
    {
        return [.. Labels.Select((_, index) => outcome with { Event = EventIn(index) })];

        RowExpression EventIn(int index) =>
            new(FieldType.Integer, row => Period.Evaluate(row) == index ? outcome.Event.Evaluate(row) : 0)
            {
                Name = outcome.Event.Name,
                Key = $"{outcome.Event.Key} in period {index}",
                Fields = outcome.Event.Fields.Union(Period.Fields),
            };
    }

    /// <summary>Applies the rules on events and on informing sites to each period.</summary>
    /// <exception cref="StudyRefusal">A period has too few events.</exception>
    public async Task RequireEventsAsync(Study study, SurvivalOutcome outcome)
    {
        var outcomes = OutcomesOf(outcome);
        bool[] haveEnough = await study.Cells.HaveEnoughAsync(Array.ConvertAll(outcomes, own => own.EventsOf(Tabulation.Of())));
        if (Array.IndexOf(haveEnough, false) is >= 0 and int few)
        {
            throw new StudyRefusal($"the period {Labels[few]} has too few events ({study.SmallCells.Minimum}); use fewer periods");
        }

        foreach (var (label, own) in Labels.Zip(outcomes))
        {
            await study.InformingSites.CountEventsAsync($"period[{label}]", own);
        }
    }

    /// <summary>Tests for each term whether its effects are the same in all periods, by Wald tests.</summary>
    public ResultTable TestsOf(FittedModel model)
    {
        List<object?[]> tests = [];
        foreach (var (term, columns) in model.Design.Terms.Where(term => model.Design.PeriodOf(term.Columns[0]) is not null))
        {
            int[] indices = model.IndicesOf(columns);
            int width = columns.Length / Labels.Length;
            if (indices.Length == columns.Length)
            {
                var pairs = indices.Skip(width).Select((later, i) => (later, indices[i % width]));
                tests.Add(DifferenceTest(term, model, [.. pairs]).Cells);
            }
        }

        return new ResultTable("periods", "Do effects differ between periods?", ["term", "chi-squared", "df", "p"], tests);
    }

    private static TestResult DifferenceTest(string term, FittedModel model, (int Later, int First)[] pairs)
    {
        double[] differences = DifferencesIn(model.Estimates);
        double[][] halves = Array.ConvertAll(model.Covariance, DifferencesIn);
        int[] all = [.. Enumerable.Range(0, pairs.Length)];
        double[][] covariance = Array.ConvertAll(all, i => DifferencesIn(Array.ConvertAll(halves, half => half[i])));
        return FittedModel.QuadraticTest(term, differences, covariance, all);

        double[] DifferencesIn(double[] values) => Array.ConvertAll(pairs, pair => values[pair.Later] - values[pair.First]);
    }
}
