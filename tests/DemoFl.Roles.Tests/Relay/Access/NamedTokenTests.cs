using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Cluster;
using Grpc.Net.Client;

namespace DemoFl.Relay.Tests.Access;

public sealed class NamedTokenTests : FolderTests
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(bytes => bytes, bytes => bytes);

    [Fact]
    public async Task Call_ByEachRole_IsDeniedExactlyBeyondIt()
    {
        await using var server = await ScriptedJobs.StartAsync(Folder.Path);
        using var channel = server.Connect();
        string[] jobs = [.. V1.Jobs.Descriptor.Methods.Select(m => $"Jobs/{m.Name}")];
        string[] all = [.. jobs, .. AccessTokens.Descriptor.Methods.Select(m => $"AccessTokens/{m.Name}")];

        Assert.Equal(["Jobs/List", "Jobs/Show", "Jobs/Follow", "Jobs/Download", "Jobs/Projects"], await AllowedAsync(AccessRole.Viewer));
        Assert.Equal(jobs, await AllowedAsync(AccessRole.Analyst));
        Assert.Equal(all, await AllowedAsync(AccessRole.Administrator));

        async Task<string[]> AllowedAsync(AccessRole role)
        {
            await CreateAsync(channel, Token(role.Name(), role));
            var codes = await Task.WhenAll(all.Select(method => CallAsync(channel, method, role.Name())));
            return [.. all.Where((_, i) => codes[i] is not (StatusCode.PermissionDenied or StatusCode.Unauthenticated))];
        }
    }

    [Fact]
    public async Task Revoke_DuringACall_AbortsItAndLastsBeyondARestart()
    {
        await using (var server = await ScriptedJobs.StartAsync(Folder.Path))
        {
            using var channel = server.Connect();
            await CreateAsync(channel, Token("alice"));
            await CreateAsync(channel, Token("bob"));
            var began = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            server.Work = context =>
            {
                began.SetResult();
                return Task.Delay(Timeout.Infinite, context.CancellationToken);
            };
            var following = CallAsync(channel, "Jobs/Follow", "alice");
            await began.Task.WaitAsync(TestServer.Patience);

            await new AccessTokens.AccessTokensClient(channel).RevokeAsync(new AccessTokenName { Name = "alice" }, ScriptedJobs.Call);

            Assert.NotEqual(StatusCode.OK, await following);
            Assert.Equal(StatusCode.Unauthenticated, await CallAsync(channel, "Jobs/List", "alice"));
        }

        Assert.All(Directory.GetFiles(Folder.Path), f => Assert.DoesNotContain("secret", File.ReadAllText(f), StringComparison.Ordinal));
        await using var restarted = await ScriptedJobs.StartAsync(Folder.Path);
        using var again = restarted.Connect();
        Assert.Equal(StatusCode.Unauthenticated, await CallAsync(again, "Jobs/List", "alice"));
        Assert.Equal(StatusCode.OK, await CallAsync(again, "Jobs/List", "bob"));
    }

    [Theory]
    [InlineData(-1, StatusCode.Unauthenticated)]
    [InlineData(1, StatusCode.OK)]
    public async Task Call_WithAnExpiringToken_IsAcceptedUntilThen(int hours, StatusCode expected)
    {
        await using var server = await ScriptedJobs.StartAsync(Folder.Path);
        using var channel = server.Connect();
        await CreateAsync(channel, new(Token("alice")) { ExpiresUnixMs = DateTimeOffset.UtcNow.AddHours(hours).ToUnixTimeMilliseconds() });
        Assert.Equal(expected, await CallAsync(channel, "Jobs/List", "alice"));
    }

    [Fact]
    public async Task Audit_ManyActionsAmongRefusals_NamesTheUserOfEach()
    {
        const int Calls = 2 * AuditThrottle.AddressBurst;
        await using var server = await ScriptedJobs.StartAsync(Folder.Path);
        using var channel = server.Connect();
        await CreateAsync(channel, Token("alice"));
        server.Work = context => Task.Run(() => Caller.Of(context).Audit("download", new JobEntry { Number = 7, Name = "spring" }));
        for (int i = 0; i < Calls; i++)
        {
            await CallAsync(channel, "Jobs/List", "nobody");
            await CallAsync(channel, "Jobs/List", "alice");
        }

        await server.StopAsync();
        Assert.Equal(
            Enumerable.Repeat("alice download job 7 (spring)", Calls).Prepend("admin create-token alice (analyst)"),
            AuditReader
                .Lines(Folder["audit.jsonl"])
                .Where(line => line.TryGetProperty("user", out _))
                .Select(line => $"{line.GetProperty("user")} {line.GetProperty("action")} {line.GetProperty("reason")}")
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData("{\"tokens\": [")]
    [InlineData("{\"tokens\": [{\"name\": \"alice\"}]}")]
    public async Task Start_WithADamagedTokenFile_NamesIt(string content)
    {
        string path = Folder.Write(TokenStore.FileName, content);
        var error = await Assert.ThrowsAsync<InvalidDataException>(() => ScriptedJobs.StartAsync(Folder.Path));
        Assert.StartsWith($"{path} is damaged", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Snapshot_AfterMoreTokensThanFit_KeepsTheFirstOnesThatAreNotRevoked()
    {
        var state = ReplicatedRun.Read(default, servers: 1);
        state.Take(new ClusterNote { Arrival = new Arrival() });
        string[] names = [.. Enumerable.Range(0, TokenRules.MaxTokens + 1).Select(i => $"user-{i}")];
        Array.ForEach(names, name => state.Take(new ClusterNote { Tokens = new() { Created = Token(name) } }));
        state.Take(new ClusterNote { Tokens = new() { Revoked = names[0] } });
        Assert.Equal(names[1..^1], ReplicatedRun.Read(state.Write(), servers: 1).Tokens.Select(t => t.Name));
    }

    private static AccessToken Token(string name, AccessRole role = AccessRole.Analyst) =>
        new()
        {
            Name = name,
            Role = role,
            Sha256 = TokenRules.HashOf($"secret-{name}"),
        };

    private static async Task CreateAsync(GrpcChannel channel, AccessToken token) =>
        Assert.Empty((await new AccessTokens.AccessTokensClient(channel).CreateAsync(token, ScriptedJobs.Call)).Sha256);

    private static async Task<StatusCode> CallAsync(GrpcChannel channel, string method, string user)
    {
        string[] parts = method.Split('/');
        var options = new CallOptions(JobCalls.Headers($"secret-{user}"));
        using var call = channel
            .CreateCallInvoker()
            .AsyncUnaryCall(
                new Method<byte[], byte[]>(MethodType.Unary, $"demofl.v1.{parts[0]}", parts[1], Bytes, Bytes),
                null,
                options,
                []
            );
        try
        {
            await call.ResponseAsync.WaitAsync(TestServer.Patience);
            return StatusCode.OK;
        }
        catch (RpcException e)
        {
            return e.StatusCode;
        }
    }
}
