using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Members;

/// <summary>The gRPC service that receives consensus messages and proposals from peers.</summary>
/// <param name="keys">The pinned keys of all peers.</param>
/// <param name="greeting">The handshake values that all peers must share.</param>
/// <param name="others">Connections to the peers.</param>
/// <param name="loop">The consensus loop.</param>
/// <param name="propose">Proposes a forwarded log entry, or ignores an invalid one.</param>
/// <param name="find">Looks up content referenced by log entries by its hash; returns null if absent.</param>
/// <param name="closing">Cancelled at shutdown.</param>
/// <param name="objection">Returns the reason that a job cannot run here, or null. Pass null if the peers accept no jobs.</param>
[BindServiceMethod(typeof(AgreementService), nameof(Bind))]
internal sealed class AgreementService(
    PinnedKeys keys,
    Greeting greeting,
    PeerNetwork others,
    ConsensusLoop loop,
    Action<ReadOnlyMemory<byte>> propose,
    Func<Hash256, ModelSnapshot?> find,
    CancellationToken closing,
    Func<JobSubmission, string?>? objection = null
) : PeerService(keys, greeting, others, closing)
{
    /// <summary>Looks up a finished job's record by its number.</summary>
    internal Func<uint, JobEntry?>? FinishedJob { get; init; }

    /// <summary>Takes another server's signed roster.</summary>
    internal Action<string>? HearRoster { get; init; }

    /// <summary>Binds the service; the gRPC host finds this method by its signature.</summary>
    public static void Bind(ServiceBinderBase binder, V1.Institution.InstitutionBase? service) =>
        V1.Institution.BindService(new GuardedBinder(binder), service);

    /// <inheritdoc/>
    public override Task<JobObjection> Consider(JobSubmission request, ServerCallContext context)
    {
        Caller(context);
        return objection is null
            ? base.Consider(request, context)
            : Task.Run(() => new JobObjection { Reason = objection(request) ?? "" }, context.CancellationToken);
    }

    /// <inheritdoc/>
    public override Task<JobEntry> Recall(JobNumber request, ServerCallContext context)
    {
        Caller(context);
        return Task.FromResult(
            FinishedJob?.Invoke(request.Number) ?? throw new RpcException(new Status(StatusCode.Unavailable, "This server lacks that job."))
        );
    }

    /// <inheritdoc/>
    protected override Task<ModelSnapshot?> FindAsync(NodeId caller, ParametersRequest request) =>
        Task.FromResult(find(Field.Hash(request.Hash, "hash")));

    /// <inheritdoc/>
    protected override async ValueTask TakeAsync(NodeId caller, Word word)
    {
        switch (word.WordCase)
        {
            case Word.WordOneofCase.Consensus:
                await loop.HearAsync(caller, ConsensusMessages.FromWire(word.Consensus));
                break;
            case Word.WordOneofCase.Note:
                propose(Field.Bytes(word.Note, "note", Agreement.Noted.MaxBytes));
                break;
            case Word.WordOneofCase.Roster:
                HearRoster?.Invoke(word.Roster);
                break;
        }
    }
}
