using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Node.Connections;

/// <summary>
/// Reads control frames and fetches any party list that the server omitted. Runs outside the node's loop, so that a leader keeps answering
/// heartbeats.
/// </summary>
internal sealed class PartyListFetchingReader(IAsyncStreamReader<ServerFrame> frames, ServerSession session, FetchedParties fetched)
    : IAsyncStreamReader<ServerFrame>
{
    public ServerFrame Current => frames.Current;

    /// <exception cref="RpcException">The stream broke or the party list is unavailable; the node rejoins.</exception>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        if (!await frames.MoveNext(cancellationToken))
        {
            return false;
        }

        if (Current.Changes is { ToFetch: true } && (Current.RoundOpened?.Round ?? Current.SubjectOpened?.Round) is { } round)
        {
            Current.Changes = new PartyChanges
            {
                Come = await fetched.OfAsync(session.Run, round, () => FetchAsync(round, cancellationToken), cancellationToken),
            };
        }

        return true;
    }

    private async Task<ByteString> FetchAsync(ulong round, CancellationToken cancellation)
    {
        var request = new PartiesRequest { Round = round };
        session.Record?.Count(request.CalculateSize());
        using var call = session.Vectors.FetchParties(request, session.Call(cancellation));
        var ids = await call.ResponseStream.MoveNextInTimeAsync(cancellation)
            ? call.ResponseStream.Current.Come
            : throw new RpcException(new Status(StatusCode.Unavailable, $"The server did not send the party list of round {round}."));

        // Read to the end, or disposal would reset the stream.
        await call.ResponseStream.MoveNextInTimeAsync(cancellation);
        return ids;
    }
}
