using DemoFl.Coordinator.Reports;
using DemoFl.Institution;
using DemoFl.Mesh.Consensus;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Cli.Output;

/// <summary>What happens to an institution, as plain lines: what all agree on, and what went wrong while it coordinated.</summary>
internal sealed class InstitutionLines(TextWriter output, int others, NodeNames names, bool trains = true) : IInstitutionObserver
{
    private readonly RunLines _run = new(output, names);
    private readonly ReachabilityLines _reached = new(others);
    private bool _wasRolledBack;

    public void On(InstitutionEvent happened)
    {
        _wasRolledBack |= happened is InstitutionEvent.RolledBack;
        string? line = happened switch
        {
            InstitutionEvent.Follows { IsSelf: true } => "this institution coordinates",
            InstitutionEvent.Follows m => $"{m.Coordinator} coordinates",
            InstitutionEvent.LeadersAgreed m => $"term {m.Term}: leaders {string.Join(", ", m.Leaders)}, by everybody's votes",
            InstitutionEvent.RoundAgreed { Progress: { } progress } m => $"round {m.Round}: {m.Result.Parties} parties, {progress}",
            InstitutionEvent.RoundAgreed m when !trains => $"round {m.Round}: {m.Result.Parties} parties",
            InstitutionEvent.RoundAgreed m => $"round {m.Round}: {m.Result.Parties} parties, {Judged(m)}, model {m.Result.Model.ToString()[..8]}",
            InstitutionEvent.Reaches m => _reached.Changed(m.Institutions),
            InstitutionEvent.WaitsToCount => "this folder is new: waiting for all peers to connect, or to admit this one. If nothing was ever committed and some cannot connect, start with --begin-with-majority",
            InstitutionEvent.Counts when _wasRolledBack => RollbackLog.Readmitted,
            _ => null,
        };
        if (line is not null)
        {
            output.WriteLine(line);
        }
    }

    public void On(CoordinatorEvent happened)
    {
        // Whom it seats and what it commits, everybody agrees on and says.
        if (happened is not (CoordinatorEvent.LeadersSeated or CoordinatorEvent.KeysReady or CoordinatorEvent.WaitingForNodes
            or CoordinatorEvent.Evaluated))
        {
            _run.On(happened);
        }
    }

    public void On(RoundReport report)
    {
    }

    public void On(string node, NodeEvent happened)
    {
        if (happened is NodeEvent.Declined m)
        {
            output.WriteLine($"round {m.Round}: sits out: {m.Reason}");
        }
    }

    private static string Judged(InstitutionEvent.RoundAgreed m)
    {
        var (parties, named) = (Judgement.OfParties(m.Result.Totals), m.Result.Totals.Metrics);
        return m.Result.Counts
            ? MetricText.OfRound(new Judgement(m.Loss, m.Accuracy), parties, named, m.Result.Totals.IsAsReceived)
            : MetricText.Of("validation ", parties.Loss, parties.Accuracy, MetricText.Measured(named));
    }
}
