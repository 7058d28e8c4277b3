using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Mesh.Links;
using DemoFl.Protocol;
using DemoFl.Relay.Members;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Institution.Ledgers;

/// <summary>The peer gRPC service of an institution in a ledger.</summary>
[BindServiceMethod(typeof(LedgerService), nameof(Bind))]
internal sealed class LedgerService(
    PinnedKeys keys,
    Greeting greeting,
    PeerNetwork others,
    PeerLedgerTransport ways,
    CancellationToken closing
) : PeerService(keys, greeting, others, closing)
{
    /// <summary>The gRPC host finds this method by its signature.</summary>
    public static void Bind(ServiceBinderBase binder, V1.Institution.InstitutionBase? service) =>
        V1.Institution.BindService(new GuardedBinder(binder), service);

    protected override ValueTask TakeAsync(NodeId caller, Word word)
    {
        if (word.Ledger is { } frame)
        {
            ways.Hear(caller, frame);
        }

        return ValueTask.CompletedTask;
    }

    protected override async Task<ModelSnapshot?> FindAsync(NodeId caller, ParametersRequest request)
    {
        var hash = Field.Hash(request.Hash, "hash");
        byte[]? bytes = request.Ledger switch
        {
            LedgerContent.Vector => ways.Node.FindVector(hash)?.ToBytes(),
            LedgerContent.Block => ways.Node.Find(hash) is { } block ? Ledger.BlockOutline.Of(block).ToBytes() : null,
            LedgerContent.FullBlock => ways.Node.Find(hash)?.ToBytes(),
            LedgerContent.Behind => ways.Node.Behind(hash)?.ToBytes(),
            LedgerContent.Pass => (await ways.AdmitAsync(caller, hash, Field.Bytes(request.Blinded, "blinded")))?.ToBytes(),
            _ => null,
        };
        return bytes is null ? null : new ModelSnapshot(new SubjectState(bytes));
    }
}
