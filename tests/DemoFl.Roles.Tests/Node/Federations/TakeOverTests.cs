using DemoFl.Node.Connections;
using DemoFl.Node.Tests.Connections;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Failover to a server with a different signing key.</summary>
public sealed class TakeOverTests
{
    [Fact]
    public async Task Run_CoordinatorDiesAndOneWithAnotherKeyTakesOver_Continues()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 4));
        await using var bystander = await ScriptedServer.StartAsync();
        bystander.Asked = _ => throw new RpcException(new Status(StatusCode.Unavailable, "No run is coordinated here now."));
        using var here = new ServerConnection(federation.Address, tlsAuthority: null);
        using var elsewhere = new ServerConnection(bystander.Address, tlsAuthority: null);
        var servers = new ServerGroup([elsewhere, here], federation.LoggerOf<ServerGroup>());
        federation.JoinAll(3, (options, _) => options with { Servers = servers });
        var run = federation.Server.Run;
        await federation.StrikeServerAsync(new Round(2), RoundStage.Closing);

        using var key = IdentityKey.Create();
        await federation.StartServerAsync(s => s with { Resume = true, Port = federation.Address.Port, Key = key });
        await federation.CompleteAsync();

        Assert.Equal(run, federation.Server.Run);
        Assert.All(await Task.WhenAll(federation.Members.Select(m => m.Completion)), o => Assert.True(o.Succeeded));
        Assert.All(federation.Members, m => Assert.Equal(2, m.Events.All.OfType<NodeEvent.Joined>().Count()));
        federation.AssertMoved(rounds: 4);
    }
}
