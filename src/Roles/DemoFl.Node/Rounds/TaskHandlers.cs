using DemoFl.Node.Connections;

namespace DemoFl.Node.Rounds;

/// <summary>Selects this node's handler for each round by task name.</summary>
/// <param name="job">The job that the node joined.</param>
/// <param name="training">The training handler.</param>
/// <param name="others">The handlers of all other rounds, by name.</param>
internal sealed class TaskHandlers(JobTerms job, IPartySubject training, IReadOnlyDictionary<string, IPartySubject> others)
{
    /// <summary>The round's handler; null if this party does not answer the task. It may still lead such rounds.</summary>
    public IPartySubject? Of(RoundOrder order) => order.Handler() is { } name ? others.GetValueOrDefault(name) : training;

    /// <summary>The leader's handler for three-party computation; null if the round's sums are revealed.</summary>
    public IJointSubject? JointOf(RoundOrder order) => Of(order) as IJointSubject;

    /// <summary>Why the round request violates the joined job or its task's rules, or null.</summary>
    public string? Objection(RoundOrder order) => AnnouncedJob.Objection(job, order) ?? Of(order)?.Objection(order);

    /// <summary>The refusal for a round that the gate admits, but that the node's trainer cannot answer; or null.</summary>
    public PartyRefusal? Refusal(RoundOrder order)
    {
        if (Of(order) is not null)
        {
            return null;
        }

        string reason = $"the node's trainer cannot answer a round of {order.Handler()}; start the node with --data";
        return new PartyRefusal(reason, reason);
    }
}
