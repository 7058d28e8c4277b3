using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.Coordinator.Sessions;
using Google.Protobuf;
using Grpc.Net.Client;

namespace DemoFl.Relay.Tests;

/// <summary>A node that speaks the wire protocol and does only what a test tells it.</summary>
internal sealed class ScriptedNode : IDisposable
{
    private readonly AsyncDuplexStreamingCall<NodeFrame, ServerFrame> _control;
    private readonly CancellationTokenSource _patience = new(TestServer.Patience);
    private ImmutableArray<NodeId> _parties = [];

    private ScriptedNode(GrpcChannel channel, string name, IdentityKey key)
    {
        (Name, Key, Coordinator, Relay) = (name, key, new V1.Coordinator.CoordinatorClient(channel), new V1.Relay.RelayClient(channel));
        _control = Coordinator.Attend(cancellationToken: _patience.Token);
    }

    public string Name { get; }

    public IdentityKey Key { get; }

    public Incarnation Incarnation { get; } = new(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)));

    public NodeId Id => new(new Hash256(Key.Id.Span));

    public Credentials Credentials => new(Name, Key.PublicKey, default);

    public RunId Run { get; private set; }

    public V1.Coordinator.CoordinatorClient Coordinator { get; }

    public V1.Relay.RelayClient Relay { get; }

    /// <summary>Options of a call that belongs to this node's session.</summary>
    public CallOptions Call { get; private set; }

    /// <summary>Joins; with the key of an earlier node, as that node in another life.</summary>
    public static async Task<ScriptedNode> JoinAsync(
        GrpcChannel channel, string name, Hash256 binding = default, IdentityKey? key = null, bool hasData = true, uint keptJobs = 0)
    {
        var node = new ScriptedNode(channel, name, key ?? IdentityKey.Create());
        await node._control.RequestStream.SayInTimeAsync(new NodeFrame
        {
            Join = new JoinRequest
            {
                ProtocolVersion = JoinStatement.CurrentVersion,
                Incarnation = Field.Of(node.Incarnation),
                CanLead = true,
                Credentials = Records.ToWire(node.Credentials),
                WithoutData = !hasData,
            },
        }, CancellationToken.None);
        var challenge = await node.ExpectAsync(f => f.Challenge);
        node.Run = Field.Run(challenge.Run, "run");
        var statement = new JoinStatement(
            JoinStatement.CurrentVersion, node.Run, Field.Hash(challenge.Challenge, "challenge"), binding, node.Id, node.Incarnation);
        await node._control.RequestStream.SayInTimeAsync(new NodeFrame
        {
            Proof = new JoinProof { Signature = Field.Of(node.Key.Sign(JoinStatement.Domain, statement.Statement())), KeptJobs = keptJobs },
        }, CancellationToken.None);
        var accepted = await node.ExpectAsync(f => f.Accepted);
        node.Call = new CallOptions(new Metadata { { SessionTable.TokenHeader, accepted.Session.ToStringUtf8() } }, cancellationToken: node._patience.Token);
        return node;
    }

    /// <summary>The next frame of a kind; what comes before it is skipped.</summary>
    public async Task<T> ExpectAsync<T>(Func<ServerFrame, T?> part)
        where T : class
    {
        while (await _control.ResponseStream.MoveNext(_patience.Token))
        {
            if (part(_control.ResponseStream.Current) is { } wanted)
            {
                return wanted;
            }
        }

        throw new InvalidOperationException($"The control stream ended before a {typeof(T).Name} came.");
    }

    /// <summary>The next request, with its participants.</summary>
    public async Task<RoundSpec> ExpectRoundAsync()
    {
        var frame = await ExpectAsync(f => f.RoundOpened is null ? null : f);
        var opened = (ServerMessage.RoundOpened)ServerFrames.FromWire(frame, Run, _parties, (_, _, _) => true);
        _parties = opened.Spec.Participants;
        return (RoundSpec)opened.Spec;
    }

    /// <summary>The next frame, whatever it is.</summary>
    public async Task<ServerFrame> NextAsync() => await _control.ResponseStream.MoveNext(_patience.Token)
        ? _control.ResponseStream.Current
        : throw new InvalidOperationException("The control stream has ended.");

    public Task SayAsync(NodeMessage message) => SayAsync(NodeFrames.ToWire(message));

    public Task SayAsync(NodeFrame frame) => _control.RequestStream.WriteAsync(frame);

    /// <summary>Opens the relay's mailbox; returns when others can reach it.</summary>
    public async Task<AsyncDuplexStreamingCall<Envelope, Envelope>> LinkAsync()
    {
        var link = Relay.Link(Call);
        await link.ResponseHeadersAsync;
        return link;
    }

    /// <summary>Sends what is left of a vector from an offset on, as one stream. Adds the checksum to its counters.</summary>
    public async Task<VectorReceipt> SubmitAsync(VectorHeader header, ReadOnlyMemory<byte> bytes, int offset = 0, int until = int.MaxValue)
    {
        using var call = Coordinator.SubmitVector(Call);
        header = WithChecksum(header, bytes.Span);
        header.Offset = (ulong)offset;
        try
        {
            await call.RequestStream.WriteAsync(new VectorFrame { Header = header });
            for (int at = offset; at < Math.Min(bytes.Length, until); at += WireLimits.PieceBytes)
            {
                var piece = bytes.Slice(at, Math.Min(WireLimits.PieceBytes, Math.Min(bytes.Length, until) - at));
                await call.RequestStream.WriteAsync(new VectorFrame { Piece = ByteString.CopyFrom(piece.Span) });
            }

            await call.RequestStream.CompleteAsync();
        }
        catch (Exception e) when (e is InvalidOperationException or RpcException)
        {
            // Answered already; the response says what.
        }

        return await call.ResponseAsync;
    }

    /// <summary>Uploads an update of a plain round.</summary>
    public Task<VectorReceipt> UploadAsync(ulong round, float[] update, ulong samples = 10) =>
        SubmitAsync(Some.Header(update.Length * sizeof(float), Name.Length, VectorKind.Plain, round, lanes: Some.Lane(samples)), Some.Floats(update));

    public void Dispose()
    {
        _control.Dispose();
        _patience.Dispose();
        Key.Dispose();
    }

    /// <summary>For a vector of 32-bit words, by the formula of docs/develop/formats.md.</summary>
    public static VectorHeader WithChecksum(VectorHeader header, ReadOnlySpan<byte> vector)
    {
        var lanes = header.Lanes.Span;
        var words = MemoryMarshal.Cast<byte, uint>(vector).ToArray().Select(word => (ulong)word << 32);
        ulong[] values = [.. words, .. MemoryMarshal.Cast<byte, ulong>(lanes)];
        ulong[] checksum = new ulong[4];
        for (int j = 0; j < checksum.Length; j++)
        {
            for (int i = 0; i < values.Length; i++)
            {
                ulong multiplier = SplitMix((8 * (i % 512)) + j + 1) ^ SplitMix((8 * (i / 512)) + j + 5);
                checksum[j] += (j == 0 ? multiplier | 1 : multiplier) * values[i];
            }
        }

        return new(header) { Lanes = ByteString.CopyFrom([.. lanes, .. MemoryMarshal.AsBytes(checksum.AsSpan())]) };
    }

    private static ulong SplitMix(int n)
    {
        ulong z = (ulong)n * 0x9E3779B97F4A7C15;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }
}
