using System.Collections.Concurrent;
using DemoFl.Coordinator.Sessions;
using DemoFl.Protocol;
using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Relay.Services;

// Derives a node's release from its join request, and rejects a node that lacks a feature of the run.
internal sealed partial class JoinHandshake
{
    private readonly ConcurrentDictionary<NodeId, CoordinatorEvent> _named = [];

    /// <summary>What the run does that nodes of the first release do not know, as in "the run ..."; else null.</summary>
    public string? Needs { get; init; }

    /// <inheritdoc cref="TrainingOptions.NeedsDetails"/>
    public bool NeedsDetails { get; init; }

    /// <summary>Whether the model applies a center and scale of its schema.</summary>
    public bool HasFixedScales { get; init; }

    /// <summary>Whether the job announces a study plan.</summary>
    public bool HasPlan { get; init; }

    /// <summary>The name of the job's dataset; empty for each node's unnamed one.</summary>
    public string Dataset { get; init; } = "";

    /// <inheritdoc cref="CoordinatorMachine.SgdOnlyObjection"/>
    public Func<string?>? SgdOnlyObjection { get; init; }

    /// <summary>Whether pair keys must come from the hybrid suite; null where the run has no pair keys.</summary>
    public bool? HybridKeys { get; init; }

    /// <summary>Told once of each node whose release does not know what others do.</summary>
    public Action<CoordinatorEvent>? OfEarlierRelease { get; init; }

    private static NodeRelease ReleaseOf(JoinRequest request) =>
        !request.RoundDetails ? NodeRelease.Release2
        : !request.AdaptiveTables ? NodeRelease.Release3
        : NodeRelease.Current;

    private void RequireKnowledge(Session session, JoinRequest request)
    {
        string name = session.Credentials.Name;
        var (needs, cause) =
            HasPlan && ReleaseOf(request) < NodeRelease.Current ? ("is a study plan", "PLANS_UNKNOWN")
            : Needs is not null && !request.Subjects ? (Needs, "SUBJECT_UNKNOWN")
            : HybridKeys == true && !request.Hybrid ? ("shares keys by ML-KEM", "SUITE_UNKNOWN")
            : NeedsDetails && !request.RoundDetails ? ("uses config, metrics or evaluate-every", "DETAILS_UNKNOWN")
            : HasFixedScales && !request.AdaptiveTables ? ("applies the optional \"center\" and \"scale\" of its schema", "SCALES_UNKNOWN")
            : Dataset.Length > 0 && !request.Datasets ? ($"chooses the dataset '{Dataset}' by name", "DATASETS_UNKNOWN")
            : default;
        if (needs is not null)
        {
            string reason = $"the run {needs}, which the node's release does not know; install the server's release there";
            Name(session.Node, new CoordinatorEvent.TurnedAway(session.Node, name, reason));
            throw Refused(StatusCode.FailedPrecondition, cause, reason);
        }

        if ((session.IsLegacy || session.IsSgdOnly) && !session.Previews && SgdOnlyObjection?.Invoke() is { } objection)
        {
            Name(session.Node, new CoordinatorEvent.TurnedAway(session.Node, name, objection));
            throw Refused(StatusCode.FailedPrecondition, "SOLVER_UNSUPPORTED", objection);
        }

        if (HybridKeys is not null && !request.Hybrid && !request.Looks)
        {
            Name(session.Node, new CoordinatorEvent.ClassicalKeys(session.Node, name));
        }
    }

    private void Name(NodeId node, CoordinatorEvent happened)
    {
        if (_named.TryAdd(node, happened))
        {
            OfEarlierRelease?.Invoke(happened);
        }
    }
}
