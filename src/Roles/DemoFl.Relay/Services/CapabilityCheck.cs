using System.Collections.Concurrent;
using DemoFl.Coordinator.Sessions;

namespace DemoFl.Relay.Services;

/// <summary>Compares the capabilities of a node that joins with the needs of the run. Thread-safe.</summary>
/// <param name="job">The run's job.</param>
/// <param name="report">Receives the first rejection of each node, however often it joins.</param>
internal sealed class CapabilityCheck(Job job, Action<CoordinatorEvent> report)
{
    private readonly ConcurrentDictionary<NodeId, bool> _reported = [];

    /// <inheritdoc cref="CoordinatorMachine.SgdOnlyObjection"/>
    public Func<string?>? SgdOnlyObjection { get; init; }

    /// <summary>Receives the node's name and the reason at every rejection.</summary>
    public Action<string, string>? OnRejected { get; init; }

    /// <summary>Returns the refusal of a node that cannot take part, or null.</summary>
    public JoinRefusal? Admit(Session session)
    {
        if (RefusalOf(session) is not { } refusal)
        {
            return null;
        }

        string name = session.Credentials.Name;
        if (_reported.TryAdd(session.Node, true))
        {
            report(new CoordinatorEvent.TurnedAway(session.Node, name, refusal.Text));
        }

        OnRejected?.Invoke(name, refusal.Text);
        return refusal;
    }

    private JoinRefusal? RefusalOf(Session session)
    {
        if (job.Description.Dataset.Length > 0 && !session.Has(Capabilities.Datasets))
        {
            string text = $"the run chooses the dataset '{job.Description.Dataset}' by name, which only `demofl node` can do";
            return new JoinRefusal("DATASETS_UNKNOWN", text);
        }

        // Gradients are required only once a round of L-BFGS is committed. Until then, the run falls back to SGD.
        if (session.Has(Capabilities.SgdOnly) && !session.Previews && SgdOnlyObjection?.Invoke() is { } objection)
        {
            return new JoinRefusal("SOLVER_UNSUPPORTED", objection);
        }

        return null;
    }
}
