using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Right-censored times: <c>Surv(time, event)</c> in a formula.</summary>
internal sealed record SurvivalOutcome(RowExpression Time, RowExpression Event)
{
    /// <exception cref="ExpressionException">The response has another form.</exception>
    public static SurvivalOutcome Of(ExpressionScope scope, Syntax response) =>
        response.IsCall("Surv") && response.Operands is [var time, var happened]
            ? new SurvivalOutcome(scope.Bind(time).RequireNumber(), BinaryOutcome.Require(scope.Bind(happened)))
            : throw response.Error("write the outcome as Surv(time, event)");

    public Tabulation EventsOf(Tabulation cells) => cells.Where(Event, "event", happened => happened != 0);

    /// <summary>The exact events of each cell.</summary>
    /// <exception cref="StudyRefusal">A cell has too few.</exception>
    public async Task<long[]> CountEventsAsync(Study study, Tabulation cells)
    {
        string scope = cells.Variables is [var by] ? $" in a group of '{by.Name}'" : "";
        return await study.HaveEnoughAsync(EventsOf(cells), Tabulation.Of().Varying(Time)) switch
        {
            [false, _] => throw new StudyRefusal($"too few events{scope} ({study.Minimum}); widen the filter or merge groups"),
            [_, false] => throw new StudyRefusal($"too few rows differ from the rest in '{Time.Name}' ({study.Minimum}); check the column"),
            _ => (await study.CountAsync(EventsOf(cells)))[0],
        };
    }

    /// <summary>A site's times and event indicators.</summary>
    /// <exception cref="NoAnswerException">They are not survival data.</exception>
    public (double[] Times, double[] Events) ValuesOf(StudyRows rows) =>
        Array.TrueForAll(rows[Time], time => time >= 0)
            ? (rows[Time], BinaryOutcome.ValuesOf(rows, Event))
            : throw new NoAnswerException($"'{Time.Name}' has negative values; exclude them with a filter");

    /// <summary>The ranges of equal values in sorted times.</summary>
    public static IEnumerable<(int First, int End)> Ties(double[] times)
    {
        for (int first = 0, end = 1; end <= times.Length; end++)
        {
            if (end == times.Length || times[end] != times[first])
            {
                yield return (first, end);
                first = end;
            }
        }
    }
}
