using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;
using Grpc.Net.Client;

namespace DemoFl.Institution.Tests.Servers;

[Long]
public sealed class ClusterTokenTests
{
    /// <summary>The viewers here ask for the token list, so a server that knows them denies it.</summary>
    private const StatusCode Known = StatusCode.PermissionDenied;

    private static readonly CallOptions Admin = As(ServerCluster.OperatorsToken);

    [Fact]
    public async Task Tokens_OfAServerThatBecameACluster_AreRevokedOnEveryServer()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        await using (var alone = await JobServer.StartAsync(cluster.Alone(1), new StubDesk(), _ => { }))
        {
            Assert.Equal(StatusCode.OK, await CallAsync(alone.Address, tokens => tokens.CreateAsync(Viewer("alice"), Admin)));
        }

        await cluster.StartAllAsync();
        await Task.WhenAll(cluster.Servers.Select(s => UntilAsync(Known, () => SignInAsync(s, "alice"))));
        int absent = cluster.Coordinator;
        await cluster.Servers[absent].StopAsync();

        // Each change is repeated until the new coordinator rejects it as done.
        await UntilAsync(StatusCode.InvalidArgument, () => OnAnyAsync(tokens => tokens.CreateAsync(Viewer("bob"), Admin)));
        await UntilAsync(StatusCode.NotFound, () => OnAnyAsync(tokens => tokens.RevokeAsync(new() { Name = "alice" }, Admin)));

        // The server that missed the revocation must not trust its own copy.
        await Task.WhenAll(cluster.Servers.Select(s => s.StopAsync()));
        await cluster.StartAsync(absent);
        Assert.Equal(StatusCode.Unavailable, await SignInAsync(cluster.Servers[absent], "alice"));

        await Task.WhenAll(Enumerable.Range(0, 3).Where(i => i != absent).Select(cluster.StartAsync));
        await Task.WhenAll(cluster.Servers.Select(s => UntilAsync(StatusCode.Unauthenticated, () => SignInAsync(s, "alice"))));
        await Task.WhenAll(cluster.Servers.Select(s => UntilAsync(Known, () => SignInAsync(s, "bob"))));

        // Followers answer Unavailable, the highest code here.
        async Task<StatusCode> OnAnyAsync(Func<AccessTokens.AccessTokensClient, AsyncUnaryCall<AccessToken>> call) =>
            (await Task.WhenAll(cluster.Servers.Where(s => s.IsUp).Select(s => CallAsync(s.Address!, call)))).Min();
    }

    [Fact]
    public async Task AdminTokens_ThatDiffer_AllWorkUntilTheyAreReplaced()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        string[] tokens = [.. Enumerable.Range(0, 3).Select(i => $"{ServerCluster.OperatorsToken} {i}")];
        for (int i = 0; i < 3; i++)
        {
            await StartAsync(i, tokens[i]);
        }

        // Only the coordinator answers OK, the lowest code.
        foreach (string token in tokens)
        {
            await UntilAsync(StatusCode.OK, async () => (await Task.WhenAll(cluster.Servers.Select(s => SignInAsync(s, token)))).Min());
        }

        await cluster.Servers[2].StopAsync();
        await StartAsync(2, tokens[0]);
        await Task.WhenAll(cluster.Servers.Select(s => UntilAsync(StatusCode.Unauthenticated, () => SignInAsync(s, tokens[2]))));

        Task StartAsync(int server, string token)
        {
            cluster.With = settings => settings with { AdminToken = new Identity.AdminToken(token) };
            return cluster.StartAsync(server);
        }
    }

    private static AccessToken Viewer(string name) =>
        new()
        {
            Name = name,
            Role = AccessRole.Viewer,
            Sha256 = TokenRules.HashOf(name),
        };

    private static CallOptions As(string token) => ServerCluster.As(token);

    private static Task<StatusCode> SignInAsync(OneOfServers server, string token) =>
        CallAsync(server.Address!, tokens => tokens.ListAsync(new AccessTokenListRequest(), As(token)));

    private static async Task UntilAsync(StatusCode expected, Func<Task<StatusCode>> call)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        while (await call() != expected)
        {
            await Task.Delay(100, late.Token);
        }
    }

    private static async Task<StatusCode> CallAsync<T>(Uri server, Func<AccessTokens.AccessTokensClient, AsyncUnaryCall<T>> call)
    {
        using var channel = GrpcChannel.ForAddress(server);
        try
        {
            await call(new AccessTokens.AccessTokensClient(channel));
            return StatusCode.OK;
        }
        catch (RpcException e)
        {
            return e.StatusCode;
        }
    }
}
