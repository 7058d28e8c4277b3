using System.Text.Json.Nodes;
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
        switch (happened)
        {
            case InstitutionEvent.Follows m:
                lines.Write("follows", new JsonObject { ["coordinator"] = m.Coordinator, ["self"] = m.IsSelf });
                break;
            case InstitutionEvent.LeadersAgreed m:
                lines.Write("leadersAgreed", new JsonObject { ["term"] = m.Term.Value, ["leaders"] = ArrayOf(m.Leaders) });
                break;
            case InstitutionEvent.RoundAgreed { Result: { Counts: false, Totals: var totals } } m:
                var (loss, accuracy) = Judgement.OfParties(totals);
                lines.Write("evaluationAgreed", new JsonObject
                {
                    ["round"] = m.Round.Value, ["parties"] = m.Result.Parties, ["loss"] = Finite(loss), ["accuracy"] = Finite(accuracy),
                    ["metrics"] = new JsonObject(totals.Metrics.Select(x => KeyValuePair.Create(x.Name, (JsonNode?)Finite(x.Value)))),
                });
                break;
            case InstitutionEvent.RoundAgreed m:
                lines.Write("roundAgreed", new JsonObject
                {
                    ["round"] = m.Round.Value, ["parties"] = m.Result.Parties, ["model"] = m.Result.Model.ToString(), ["loss"] = Finite(m.Loss),
                    ["accuracy"] = Finite(m.Accuracy),
                });
                break;
            case InstitutionEvent.WaitsToCount:
                lines.Write("waitsToCount", []);
                break;
            case InstitutionEvent.RolledBack m:
                lines.Write("rolledBack", new() { ["witness"] = m.Witness, ["stored"] = m.Stored, ["acknowledged"] = m.Acknowledged });
                break;
            case InstitutionEvent.Counts:
                lines.Write("counts", []);
                break;
            case InstitutionEvent.Reaches m:
                lines.Write("reaches", new JsonObject { ["institutions"] = ArrayOf(m.Institutions) });
                break;
        }
    }

    public void On(CoordinatorEvent happened) => lines.On(happened);

    public void On(RoundReport report) => lines.On(report);

    public void On(string node, NodeEvent happened) => _node.On(node, happened);

    private static JsonArray ArrayOf(IEnumerable<string> names) => new([.. names.Select(n => (JsonNode)n)]);

    private static double? Finite(double value) => double.IsFinite(value) ? value : null;
}
