using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Mesh.Links;
using DemoFl.Mesh.Models;
using DemoFl.Protocol;
using DemoFl.Relay.Members;
using DemoFl.Relay.Services;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Institution;

/// <summary>The peer gRPC service of an institution in serverless training.</summary>
[BindServiceMethod(typeof(InstitutionService), nameof(Bind))]
internal sealed class InstitutionService(
    NodeId self,
    PinnedKeys keys,
    Greeting greeting,
    PeerNetwork others,
    NodeMailbox post,
    ModelShelf models,
    Func<NodeId, ConsensusMessage, ValueTask> agree,
    CancellationToken closing
) : PeerService(keys, greeting, others, closing)
{
    /// <summary>How long an envelope stream waits for a slow receiver.</summary>
    private static readonly TimeSpan SlowReceiverPatience = TimeSpan.FromSeconds(30);

    /// <summary>The gRPC host finds this method by its signature.</summary>
    public static void Bind(ServiceBinderBase binder, V1.Institution.InstitutionBase? service) =>
        V1.Institution.BindService(new GuardedBinder(binder), service);

    public override Task<SendReceipt> Carry(IAsyncStreamReader<Passage> requestStream, ServerCallContext context) =>
        Answer.ReadingAsync(context, () => TakeAsync(Caller(context), requestStream, context.CancellationToken));

    protected override Task<ModelSnapshot?> FindAsync(NodeId caller, ParametersRequest request) =>
        Task.FromResult(models.Find(Field.Hash(request.Hash, "hash")));

    protected override async ValueTask TakeAsync(NodeId caller, Word word)
    {
        switch (word.WordCase)
        {
            case Word.WordOneofCase.Consensus:
                await agree(caller, ConsensusMessages.FromWire(word.Consensus));
                break;
            case Word.WordOneofCase.Passage:
                Take(caller, word.Passage);
                break;
        }
    }

    private void Take(NodeId caller, Passage passage)
    {
        var (sender, receiver) = Ends(caller, passage);
        if (receiver != self && sender == caller)
        {
            Others.Post(From(caller, passage));
        }
        else if (receiver != self || !post.TryDeliver(sender, passage))
        {
            passage.From = Field.Of(sender);
            Others.Refuse(passage);
        }
    }

    private async Task<SendReceipt> TakeAsync(NodeId caller, IAsyncStreamReader<Passage> passages, CancellationToken cancellation)
    {
        AsyncClientStreamingCall<Passage, SendReceipt>? onward = null;
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        uint taken = 0;
        try
        {
            for (; await passages.MoveNextInTimeAsync(cancellation); taken++)
            {
                late.CancelAfter(SlowReceiverPatience);
                var (sender, receiver) = Ends(caller, passages.Current);
                if (receiver == self)
                {
                    await post.DeliverAsync(sender, passages.Current, late.Token);
                }
                else
                {
                    onward ??= (await Others.FindWayAsync(receiver, mayDetour: false, cancellation)).Carry(cancellation);
                    await onward.RequestStream.WriteInTimeAsync(From(caller, passages.Current), cancellation);
                }
            }

            if (onward is not null)
            {
                await onward.RequestStream.CompleteAsync();
                return await onward.ResponseAsync;
            }

            return new SendReceipt { Delivered = taken };
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new RpcException(
                new Status(
                    StatusCode.ResourceExhausted,
                    $"This institution's node took nothing for {SlowReceiverPatience.TotalSeconds:0} s."
                )
            );
        }
        finally
        {
            onward?.Dispose();
        }
    }

    private static (NodeId Sender, NodeId Receiver) Ends(NodeId caller, Passage passage) =>
        (passage.From.IsEmpty ? caller : Field.Node(passage.From, "passage.from"), Field.Node(passage.To, "passage.to"));

    private static Passage From(NodeId caller, Passage passage)
    {
        passage.From = Field.Of(caller);
        return passage;
    }
}
