using System.Reflection;
using DemoFl.Relay.Access;
using DemoFl.Relay.Peers;
using DemoFl.Coordinator.Sessions;
using Google.Protobuf.Reflection;

namespace DemoFl.Relay.Tests.Access;

/// <summary>Nobody may call what the table does not say they may.</summary>
public sealed class AccessTableTests : FolderTests
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(bytes => bytes, bytes => bytes);

    /// <summary>Every method of every service that is generated from protos/.</summary>
    private static string[] Generated =>
    [
        .. new[] { typeof(V1.Coordinator).Assembly, typeof(Grpc.Health.V1.Health).Assembly }.Distinct().SelectMany(a => a.GetTypes())
            .Select(t => t.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static)?.GetValue(null)).OfType<ServiceDescriptor>()
            .SelectMany(s => s.Methods).Select(m => $"/{m.Service.FullName}/{m.Name}"),
    ];

    public static TheoryData<string> Members => [.. AccessTable.Rules.Where(r => r.Value.Running is not (Role.Anyone or Role.Observer)).Select(r => r.Key)];

    [Fact]
    public void Rules_EveryGeneratedMethodAndNoOther_HasARow()
    {
        Assert.True(Generated.Length >= 15, "The generated services are not found any more.");
        Assert.Equal(Generated.Order(StringComparer.Ordinal), AccessTable.Rules.Keys.Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Members))]
    public async Task Call_ByAStranger_IsRefusedWhereItIsForMembers(string method)
    {
        await using var server = await TestServer.StartAsync(Folder.Path);
        var expected = AccessTable.Rules[method].Running == Role.Nobody ? StatusCode.Unimplemented : StatusCode.Unauthenticated;
        Assert.Equal(expected, await StatusAsync(server, method, []));
        Assert.Equal(expected, await StatusAsync(server, method, new Metadata { { SessionTable.TokenHeader, new string('0', 64) } }));
    }

    [Fact]
    public async Task Call_ByANodeWithTooManyOpen_IsRefusedAndOthersAreNot()
    {
        await using var server = await TestServer.StartAsync(Folder.Path, change: s => s with { Limits = new HostLimits { MaxCallsPerNode = 2 } });
        var (alice, bob) = (await server.JoinAsync("alice"), await server.JoinAsync("bob"));
        using var link = await alice.LinkAsync();
        using var beats = alice.Coordinator.Heartbeat(alice.Call);
        await beats.ResponseHeadersAsync;
        var key = new V1.VectorKey { Round = 1, Kind = V1.VectorKind.Masked };
        Assert.Equal(StatusCode.ResourceExhausted, await StatusAsync(alice));
        Assert.NotEqual(StatusCode.ResourceExhausted, await StatusAsync(bob));
        await server.AuditedAsync("limit_reached", "2 calls of this node are open");

        async Task<StatusCode> StatusAsync(ScriptedNode node)
        {
            try
            {
                await node.Coordinator.VectorStateAsync(key, node.Call);
                return StatusCode.OK;
            }
            catch (RpcException e)
            {
                return e.StatusCode;
            }
        }
    }

    [Fact]
    public void TryBegin_AfterAnEnd_HasRoomAgain()
    {
        var calls = new OpenCalls();
        Assert.True(calls.TryBegin(1));
        Assert.False(calls.TryBegin(1));
        calls.End();
        Assert.True(calls.TryBegin(1));
    }

    [Fact]
    public async Task Connect_OneNodeTooOften_LosesTheConnectionAndOthersDoNot()
    {
        await using var server = await TestServer.StartAsync(Folder.Path, change: s => s with { Limits = new HostLimits { MaxConnectionsPerNode = 2 } });
        var alice = await server.JoinAsync("alice");
        Assert.NotEqual(StatusCode.Unavailable, await StatusAsync(server, "/demofl.v1.Coordinator/VectorState", alice.Call.Headers!));
        Assert.Equal(StatusCode.Unavailable, await StatusAsync(server, "/demofl.v1.Coordinator/VectorState", alice.Call.Headers!));
        await server.AuditedAsync("limit_reached", "more than 2 connections of one node");
        await server.JoinAsync("bob");
    }

    /// <summary>Calls with no message on a connection of its own.</summary>
    private static async Task<StatusCode> StatusAsync(TestServer server, string method, Metadata headers)
    {
        string[] parts = method.Split('/');
        var call = new Method<byte[], byte[]>(MethodType.Unary, parts[1], parts[2], Bytes, Bytes);
        try
        {
            await server.Connect().CreateCallInvoker().AsyncUnaryCall(call, null, new CallOptions(headers), []).ResponseAsync.WaitAsync(TestServer.Patience);
            return StatusCode.OK;
        }
        catch (RpcException e)
        {
            return e.StatusCode;
        }
    }
}
