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

    /// <inheritdoc cref="Job.ConvertsDurations"/>
    public bool ConvertsDurations { get; init; }

    /// <summary>Whether the job announces a study plan.</summary>
    public bool HasPlan { get; init; }

    /// <summary>Whether the job only evaluates models.</summary>
    public bool Evaluates { get; init; }

    /// <summary>Whether the job brings its own code.</summary>
    public bool HasCode { get; init; }

    /// <summary>The name of the job's dataset; empty for each node's unnamed one.</summary>
    public string Dataset { get; init; } = "";

    /// <inheritdoc cref="CoordinatorMachine.SgdOnlyObjection"/>
    public Func<string?>? SgdOnlyObjection { get; init; }

    /// <summary>Whether pair keys must come from the hybrid suite; null where the run has no pair keys.</summary>
    public bool? HybridKeys { get; init; }

    /// <summary>Told once of each node whose release does not know what others do.</summary>
    public Action<CoordinatorEvent>? OfEarlierRelease { get; init; }

    /// <summary>Told the node's name and the reason at every rejection for a missing feature.</summary>
    public Action<string, string>? Lacks { get; init; }

    private static NodeRelease ReleaseOf(JoinRequest request)
    {
        if (!request.RoundDetails)
        {
            return NodeRelease.Release2;
        }

        return request.AdaptiveTables ? NodeRelease.Current : NodeRelease.Release3;
    }

    /// <summary>The first feature of the run that the node lacks, as in "the run ...", and the cause of its rejection; or null.</summary>
    private (string Needs, string Cause)? MissingFeature(JoinRequest request)
    {
        if (Evaluates && !request.Evaluates && !request.WithoutData)
        {
            return ("only evaluates models", "EVALUATION_UNKNOWN");
        }

        if (HasPlan && ReleaseOf(request) < NodeRelease.Current)
        {
            return ("is a study plan", "PLANS_UNKNOWN");
        }

        if (HasCode && !request.KnowsCode && !request.WithoutData)
        {
            return ("brings its own code", "CODE_UNKNOWN");
        }

        if (Needs is not null && !request.Subjects)
        {
            return (Needs, "SUBJECT_UNKNOWN");
        }

        if (HybridKeys == true && !request.Hybrid)
        {
            return ("shares keys by ML-KEM", "SUITE_UNKNOWN");
        }

        if (NeedsDetails && !request.RoundDetails)
        {
            return ("uses config, metrics or evaluate-every", "DETAILS_UNKNOWN");
        }

        if (HasFixedScales && !request.AdaptiveTables)
        {
            return ("applies the optional \"center\" and \"scale\" of its schema", "SCALES_UNKNOWN");
        }

        if (Dataset.Length > 0 && !request.Datasets)
        {
            return ($"chooses the dataset '{Dataset}' by name", "DATASETS_UNKNOWN");
        }

        return null;
    }

    private void RequireKnowledge(Session session, JoinRequest request)
    {
        string name = session.Credentials.Name;
        if (MissingFeature(request) is var (needs, cause))
        {
            string reason = $"the run {needs}, which the node's release does not know; install the server's release there";
            Name(session.Node, new CoordinatorEvent.TurnedAway(session.Node, name, reason));
            Lacks?.Invoke(name, reason);
            throw Refused(StatusCode.FailedPrecondition, cause, reason);
        }

        if ((session.IsLegacy || session.IsSgdOnly) && !session.Previews && SgdOnlyObjection?.Invoke() is { } objection)
        {
            Name(session.Node, new CoordinatorEvent.TurnedAway(session.Node, name, objection));
            Lacks?.Invoke(name, objection);
            throw Refused(StatusCode.FailedPrecondition, "SOLVER_UNSUPPORTED", objection);
        }

        if (HybridKeys is not null && !request.Hybrid && !request.Looks)
        {
            Name(session.Node, new CoordinatorEvent.ClassicalKeys(session.Node, name));
        }

        if (ConvertsDurations && ReleaseOf(request) < NodeRelease.Current && !request.Looks)
        {
            string warning =
                $"{name} is older than version 0.4, and reads typed durations as seconds instead of in the schema's unit. "
                + "If its table has such a column, upgrade it and start a new run";
            Name(session.Node, new CoordinatorEvent.Warning(TrainingCodes.EarlierNodeDurations.Of(name, warning)));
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
