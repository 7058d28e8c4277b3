using DemoFl.Coordinator.Events;
using DemoFl.Institution;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Cli.Output;

/// <summary>What happens to an institution, its node and the runs that it coordinates, as JSON objects, one a line.</summary>
internal sealed class InstitutionEventLines(EventLines lines) : IInstitutionObserver
{
    private readonly NodeEventLines _node = new(lines);

    public void On(InstitutionEvent happened)
    {
        RunLine line = happened switch
        {
            InstitutionEvent.Follows m => new RunLine.Follows(m.Coordinator, m.IsSelf),
            InstitutionEvent.LeadersAgreed m => new RunLine.LeadersAgreed(m.Term.Value, m.Leaders),
            InstitutionEvent.RoundAgreed { Result.Counts: false } m => EvaluationOf(m.Round, m.Result),
            InstitutionEvent.RoundAgreed m =>
                new RunLine.RoundAgreed(m.Round.Value, m.Result.Parties, m.Result.Model.ToString(), Finite(m.Loss), Finite(m.Accuracy)),
            InstitutionEvent.Reaches m => new RunLine.Reaches { Institutions = m.Institutions },
            InstitutionEvent.WaitsToCount => new RunLine.WaitsToCount(),
            InstitutionEvent.RolledBack m => new RunLine.RolledBack(m.Witness, m.Stored, m.Acknowledged),
            InstitutionEvent.Counts => new RunLine.Counts(),
            _ => throw new ArgumentOutOfRangeException(nameof(happened)),
        };
        lines.Write(line);
    }

    public void On(CoordinatorEvent happened) => lines.On(happened);

    public void On(RoundReport report) => lines.On(report);

    public void On(string node, NodeEvent happened) => _node.On(node, happened);

    private static RunLine.EvaluationAgreed EvaluationOf(Round round, RoundResult result)
    {
        var (loss, accuracy) = Judgement.OfParties(result.Totals);
        var metrics = result.Totals.Metrics.ToDictionary(metric => metric.Name, metric => Finite(metric.Value));
        return new RunLine.EvaluationAgreed(round.Value, result.Parties, Finite(loss), Finite(accuracy), metrics);
    }

    private static double? Finite(double value) => double.IsFinite(value) ? value : null;
}
