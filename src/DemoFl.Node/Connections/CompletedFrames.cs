using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Node.Connections;

/// <summary>The frames of a control stream, with the parties in them that the server has left to be fetched. That happens beside the node's loop, so that a leader answers its beats meanwhile.</summary>
internal sealed class CompletedFrames(IAsyncStreamReader<ServerFrame> frames, ServerSession session, FetchedParties fetched) : IAsyncStreamReader<ServerFrame>
{
    public ServerFrame Current => frames.Current;

    /// <exception cref="RpcException">The stream has broken, or the parties are not to be had: the node joins again.</exception>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        if (!await frames.MoveNext(cancellationToken))
        {
            return false;
        }

        if (Current.Changes is { ToFetch: true } && (Current.RoundOpened?.Round ?? Current.SubjectOpened?.Round) is { } round)
        {
            Current.Changes = new PartyChanges { Come = await fetched.OfAsync(session.Run, round, () => FetchAsync(round, cancellationToken), cancellationToken) };
        }

        return true;
    }

    private async Task<ByteString> FetchAsync(ulong round, CancellationToken cancellation)
    {
        var request = new PartiesRequest { Round = round };
        session.Record?.Count(request);
        using var call = session.Vectors.FetchParties(request, session.Call(cancellation));
        var ids = await call.ResponseStream.MoveNextInTimeAsync(cancellation)
            ? call.ResponseStream.Current.Come
            : throw new RpcException(new Status(StatusCode.Unavailable, $"The server did not tell the parties of round {round}."));

        // To its end, or the stream would be reset.
        await call.ResponseStream.MoveNextInTimeAsync(cancellation);
        return ids;
    }
}
