using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Mesh.Links;
using DemoFl.Protocol;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Services;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Members;

/// <summary>
/// Base of peer-to-peer services: checks the greeting, then receives messages and serves fetches. Mutual TLS has already admitted only
/// listed peers and identifies the caller.
/// </summary>
internal abstract class PeerService(PinnedKeys keys, Greeting greeting, PeerNetwork others, CancellationToken closing)
    : V1.Institution.InstitutionBase
{
    /// <inheritdoc/>
    public override async Task Speak(
        IAsyncStreamReader<Word> requestStream,
        IServerStreamWriter<Heard> responseStream,
        ServerCallContext context
    )
    {
        // These streams never end by themselves, so shutdown must cancel them.
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, closing);
        try
        {
            await Answer.ReadingAsync(context, () => HearAsync(Caller(context), requestStream, responseStream, ended.Token));
        }
        catch (OperationCanceledException) when (closing.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "This institution is leaving."));
        }
    }

    /// <inheritdoc/>
    public override Task Fetch(ParametersRequest request, IServerStreamWriter<VectorFrame> responseStream, ServerCallContext context) =>
        Answer.SendingAsync(context, async () =>
        {
            var wanted = await FindAsync(Caller(context), request)
                ?? throw new RpcException(new Status(StatusCode.Unavailable, "This institution does not have the requested content."));
            await responseStream.WriteInTimeAsync(
                new VectorFrame { Header = new VectorHeader { ByteLength = (ulong)wanted.LongByteLength } },
                context.CancellationToken
            );
            foreach (var piece in wanted.Pieces)
            {
                await responseStream.WriteInTimeAsync(piece, context.CancellationToken);
            }
        });

    /// <summary>A server's cluster, whose membership can change; null for institutions.</summary>
    internal ClusterOrigin? Origin { get; init; }

    /// <summary>Connections to the other peers.</summary>
    protected PeerNetwork Others => others;

    /// <summary>Returns the requested content, or null.</summary>
    protected abstract Task<ModelSnapshot?> FindAsync(NodeId caller, ParametersRequest request);

    /// <summary>Handles a message that follows the greeting.</summary>
    protected abstract ValueTask TakeAsync(NodeId caller, Word word);

    /// <summary>Identifies the caller by its TLS certificate, and marks its connection as admitted.</summary>
    protected NodeId Caller(ServerCallContext context)
    {
        if (!keys.TryFind(context.GetHttpContext().Connection.ClientCertificate, out var key))
        {
            throw new RpcException(
                new Status(StatusCode.Unauthenticated, "Only the institutions of this federation may call this service.")
            );
        }

        Answer.Admit(context);
        return new NodeId(Hash256.Of(key.Span));
    }

    private async Task HearAsync(
        NodeId caller,
        IAsyncStreamReader<Word> words,
        IServerStreamWriter<Heard> heard,
        CancellationToken cancellation
    )
    {
        if (!await words.MoveNextInTimeAsync(cancellation) || words.Current.Greeting is not { } met)
        {
            throw new WireFormatException("A peer's first message must be its greeting.");
        }

        var own = Origin is null ? greeting : await Origin.MeetAsync(met);
        if (Difference(met, own) is { } difference)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, difference));
        }

        others.CallOpened(caller);
        try
        {
            await ReceiveAsync(caller, own, words, heard, cancellation);
        }
        finally
        {
            others.CallClosed(caller);
        }
    }

    /// <summary>Acknowledges the greeting, and handles the messages that follow it.</summary>
    private async Task ReceiveAsync(
        NodeId caller,
        Greeting own,
        IAsyncStreamReader<Word> words,
        IServerStreamWriter<Heard> heard,
        CancellationToken cancellation
    )
    {
        await heard.WriteInTimeAsync(new Heard(), cancellation);
        for (ulong count = 1; await words.MoveNextInTimeAsync(cancellation); count++)
        {
            if (Origin is not null && (!others.Has(caller) || Origin.Greeting.Peers != own.Peers))
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "The cluster's membership has changed."));
            }

            if (words.Current.WordCase == Word.WordOneofCase.Standing)
            {
                others.Heard(caller, words.Current.Standing);
                await heard.WriteInTimeAsync(new Heard { Words = count }, cancellation);
            }
            else
            {
                await TakeAsync(caller, words.Current);
            }
        }
    }

    /// <summary>Describes how the caller's greeting differs from ours; null if they match.</summary>
    private static string? Difference(Greeting met, Greeting greeting) =>
        met.Peers != greeting.Peers ? "it has another list of institutions, or another name for the run; all need the same peers file"
        : met.Job != greeting.Job ? $"it trains another job; there: {greeting.Job}; here: {met.Job}"
        : met.Run != greeting.Run ? "it starts from another model"
        : null;
}
