using System.Text.Json;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Net.Client;
using RoundDigest = DemoFl.Protocol.RoundDigest;
using RoundSpec = DemoFl.Protocol.RoundSpec;
using SignedDigest = DemoFl.Protocol.SignedDigest;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>
/// The process of the one leader of light nodes: it says what a leader says, answers beats on a connection of their own, and releases what makes the sum of
/// <see cref="SharedVector"/>s nothing.
/// </summary>
internal sealed class LeaderRole : IWorkerRole
{
    private LightNode? _node;
    private GrpcChannel? _pulse;
    private AsyncDuplexStreamingCall<V1.BeatAnswered, V1.Beat>? _beats;
    private Task _work = Task.CompletedTask;
    private SharedVector? _vector;
    private Protocol.LeaderSet? _leaders;
    private RoundSpec? _spec;

    /// <param name="Server">Which server to join.</param>
    /// <param name="Dimension">d.</param>
    public sealed record Post(Uri Server, int Dimension);

    public Task<object>? Answer(string question, JsonElement about) => question switch
    {
        "lead" => LeadAsync(about.Deserialize<Post>()!),
        "leave" => LeaveAsync(),
        _ => null,
    };

    public async ValueTask DisposeAsync() => await LeaveAsync();

    private async Task<object> LeadAsync(Post post)
    {
        _vector = new SharedVector(post.Dimension);
        _node = await LightNode.JoinAsync(post.Server, "leader", canLead: true);
        _pulse = GrpcChannel.ForAddress(post.Server);
        _beats = new V1.Coordinator.CoordinatorClient(_pulse).Heartbeat(_node.Call);
        await _beats.ResponseHeadersAsync;
        _work = Task.WhenAll(AnswerBeatsAsync(_beats), _node.ListenAsync(TakeAsync));
        return true;
    }

    private async Task<object> LeaveAsync()
    {
        _node?.Dispose();
        _beats?.Dispose();
        _pulse?.Dispose();
        try
        {
            await _work;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // Its connection was closed just now.
        }

        (_node, _beats, _pulse, _work) = (null, null, null, Task.CompletedTask);
        return true;
    }

    private static async Task AnswerBeatsAsync(AsyncDuplexStreamingCall<V1.BeatAnswered, V1.Beat> beats)
    {
        while (await beats.ResponseStream.MoveNext(CancellationToken.None))
            await beats.RequestStream.WriteAsync(Beats.ToWire(new NodeMessage.BeatAnswered(Beats.FromWire(beats.ResponseStream.Current).Number)));
    }

    private async Task TakeAsync(ServerMessage message)
    {
        switch (message)
        {
            case ServerMessage.ElectionOpened m:
                await _node!.SayAsync(new NodeMessage.Recommendation(m.Term));
                break;
            case ServerMessage.LeadersAnnounced m:
                _leaders = m.Leaders;
                await _node!.SayAsync(new NodeMessage.OfferMade(_node.Offer(m.Leaders.Term, m.NextRound)));
                break;
            case ServerMessage.OffersPublished m:
                await _node!.SayAsync(new NodeMessage.KeysEstablished(m.Term));
                break;
            case ServerMessage.RoundOpened m:
                _spec = (RoundSpec)m.Spec;
                await _node!.SayAsync(new NodeMessage.Declined(m.Spec.Round, "it leads and has no data"));
                break;
            case ServerMessage.PartiesExpected m when m.Absent.Contains(_node!.Id):
                await SignAndLockAsync(m.Round, [.. _spec!.Participants.Except(m.Absent)]);
                break;
            case ServerMessage.ReleaseAsked m:
                await _node!.SubmitAsync(SharedVector.HeaderOfKey(m.Round, m.Attempt), [SharedVector.Key]);
                break;
        }
    }

    private async Task SignAndLockAsync(Round round, NodeId[] expected)
    {
        var parties = new PartySet(expected.Select(party => new Protocol.Contribution(party, party.Value)));
        var digest = new RoundDigest(_node!.Run, _leaders!.Term, round, Attempt.First, _spec!.Digest, _leaders.Digest, parties.Digest);
        var signed = new SignedDigest(new Slot(0), digest, _node.Sign(RoundDigest.Domain, digest.Statement()));
        await _node.SayAsync(new NodeMessage.DigestsReported(round, Attempt.First, [signed]));
        var (header, pieces) = _vector!.LockedSumOf(round, parties.Count);
        await _node.SubmitAsync(header, pieces);
    }
}
