using DemoFl.Identity;

namespace DemoFl.Relay.Tests.Pages;

public sealed class OperationsTests : IDisposable
{
    private const string Token = "a token of thirty-two characters";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("another token of thirty-two chars")]
    public async Task Operate_WithoutTheToken_IsRefusedAndAudited(string? token)
    {
        await using var server = await StartAsync();
        using var client = new ConsoleClient(server.Server.Pages!);
        Assert.Equal((401, "This requires the admin token."), await client.OperateAsync("end", token));
        await server.AuditedAsync("message_refused", "This requires the admin token.");
        Assert.False(server.Server.Completion.IsCompleted);
    }

    [Fact]
    public async Task Operate_OnAServerWithoutAToken_IsNotThere()
    {
        await using var server = await TestServer.StartAsync(_folder.Path, change: s => s with { HttpPort = 0 });
        using var client = new ConsoleClient(server.Server.Pages!);
        Assert.Equal(405, (await client.OperateAsync("end", Token)).Status);
    }

    [Fact]
    public async Task Hold_AndGoOn_ReachTheCoordinator()
    {
        await using var server = await StartAsync();
        using var client = new ConsoleClient(server.Server.Pages!);
        await client.WatchAsync();
        Assert.Equal(202, (await client.OperateAsync("hold", Token)).Status);
        await client.WhenAsync(f => f.GetProperty("run").GetProperty("holding").GetBoolean());
        Assert.Equal(202, (await client.OperateAsync("go-on", Token)).Status);
        await client.WhenAsync(f => !f.GetProperty("run").GetProperty("holding").GetBoolean());
        await server.AuditedAsync("operated", "The run resumes.");
    }

    [Fact]
    public async Task End_EndsTheRunAsAStopDoes()
    {
        await using var server = await StartAsync();
        using var client = new ConsoleClient(server.Server.Pages!);
        Assert.Equal(202, (await client.OperateAsync("end", Token)).Status);
        Assert.Equal("stopped on request", await server.FinishAsync(false));
        Assert.True(server.Server.IsStopped);
    }

    [Fact]
    public async Task Remove_Node_DisconnectsItAndKeepsItOut()
    {
        await using var server = await StartAsync();
        using var client = new ConsoleClient(server.Server.Pages!);
        await client.WatchAsync();
        var mallory = await server.JoinAsync("mallory");
        await server.JoinAsync("alice");
        Assert.Equal(202, (await client.OperateAsync($"remove/{mallory.Id.Value}", Token)).Status);
        await client.WhenAsync(f => f.GetProperty("nodes").EnumerateArray().Any(n => n.GetProperty("name").GetString() == "mallory" && !n.GetProperty("present").GetBoolean()));
        var refused = await Assert.ThrowsAsync<RpcException>(() => ScriptedNode.JoinAsync(server.Connect(), "mallory", key: mallory.Key));
        Assert.Equal(StatusCode.PermissionDenied, refused.StatusCode);
        Assert.Equal("Not admitted: an operator has removed it until the server restarts.", refused.Status.Detail);
        Assert.Equal(404, (await client.OperateAsync($"remove/{mallory.Id.Value}", Token)).Status);
    }

    private Task<TestServer> StartAsync() =>
        TestServer.StartAsync(_folder.Path, change: s => s with { HttpPort = 0, AdminToken = new AdminToken(Token) });
}
