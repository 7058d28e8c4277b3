using System.Collections.Immutable;
using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Net.Client;
using KeyOffer = DemoFl.Protocol.KeyOffer;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>A node that speaks the wire protocol on one connection and computes nothing: thousands fit a process.</summary>
internal sealed class LightNode : IDisposable
{
    private readonly GrpcChannel _channel;
    private readonly AsyncDuplexStreamingCall<NodeFrame, ServerFrame> _control;
    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly Incarnation _incarnation = new(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)));

    private LightNode(Uri server)
    {
        _channel = Streams.Connection.OpenChannel(server);
        (Server, Relay) = (new V1.Coordinator.CoordinatorClient(_channel), new V1.Relay.RelayClient(_channel));
        _control = Server.Attend();
    }

    public NodeId Id => new(new Hash256(_key.Id.Span));

    public RunId Run { get; private set; }

    public V1.Coordinator.CoordinatorClient Server { get; }

    /// <summary>The way to other nodes.</summary>
    public V1.Relay.RelayClient Relay { get; }

    /// <summary>Options of a call that belongs to this node's session.</summary>
    public CallOptions Call { get; private set; }

    /// <exception cref="RpcException">The server does not let it in.</exception>
    public static async Task<LightNode> JoinAsync(Uri server, string name, bool canLead = false)
    {
        var node = new LightNode(server);
        var credentials = new Protocol.Credentials(name, node._key.PublicKey, default);
        await node._control.RequestStream.WriteAsync(new NodeFrame
        {
            Join = new JoinRequest
            {
                ProtocolVersion = JoinStatement.CurrentVersion, Incarnation = Field.Of(node._incarnation), CanLead = canLead,
                Credentials = Records.ToWire(credentials),
            },
        });
        var challenge = (await node.NextAsync())!.Challenge;
        node.Run = Field.Run(challenge.Run, "run");
        var statement = new JoinStatement(
            JoinStatement.CurrentVersion, node.Run, Field.Hash(challenge.Challenge, "challenge"), default, node.Id, node._incarnation);
        await node._control.RequestStream.WriteAsync(new NodeFrame
        {
            Proof = new JoinProof { Signature = Field.Of(node._key.Sign(JoinStatement.Domain, statement.Statement())) },
        });
        string session = (await node.NextAsync())!.Accepted.Session.ToStringUtf8();
        node.Call = new CallOptions(new Metadata { { "demofl-session", session } });
        return node;
    }

    /// <summary>Hands on what the server says until the run is over.</summary>
    public async Task ListenAsync(Func<ServerMessage, Task> take)
    {
        ImmutableArray<NodeId> parties = [];
        while (await NextAsync() is { } frame)
        {
            if (frame.IsKeepAlive()) continue;
            var message = ServerFrames.FromWire(frame, Run, parties, (_, _, _) => true);
            parties = message is ServerMessage.RoundOpened opened ? opened.Spec.Participants : parties;
            await take(message);
            if (message is ServerMessage.RunFinished) return;
        }
    }

    public Task SayAsync(NodeMessage message) => _control.RequestStream.WriteAsync(NodeFrames.ToWire(message));

    /// <summary>An offer for a slot, of a key that nobody will use.</summary>
    public SignedOffer Offer(Term term, Round first)
    {
        var offer = new KeyOffer(Run, term, new Slot(0), Id, _incarnation, first, new byte[65]);
        return new SignedOffer(offer, new Protocol.Credentials("leader", _key.PublicKey, default), Sign(KeyOffer.Domain, offer.Statement()));
    }

    public byte[] Sign(string domain, byte[] statement) => _key.Sign(domain, statement);

    /// <summary>Sends a vector of this node's.</summary>
    /// <param name="header">What it is.</param>
    /// <param name="pieces">Its pieces, which other nodes may be sending, too.</param>
    public async Task SubmitAsync(VectorHeader header, IReadOnlyList<VectorFrame> pieces)
    {
        using var call = Server.SubmitVector(Call);
        await call.RequestStream.WriteAsync(new VectorFrame { Header = header });
        foreach (var piece in pieces) await call.RequestStream.WriteAsync(piece);
        await call.RequestStream.CompleteAsync();
        await call.ResponseAsync;
    }

    public void Dispose()
    {
        _control.Dispose();
        _channel.Dispose();
        _key.Dispose();
    }

    private async Task<ServerFrame?> NextAsync() => await _control.ResponseStream.MoveNext(CancellationToken.None) ? _control.ResponseStream.Current : null;
}
