using System.Text.RegularExpressions;
using DemoFl.Relay.Access;
using DemoFl.Relay.Backups;
using DemoFl.Relay.Jobs;
using Google.Protobuf;

namespace DemoFl.Relay.Tests.Jobs;

/// <summary>
/// ada's job is private, bob is its reader, eve is another analyst, and vic is a viewer. Alone, because metrics are those of the process.
/// </summary>
[Collection(nameof(AloneCollection))]
public sealed class PrivateJobTests : FolderTests
{
    /// <summary>The job's name, a setting, its author, its number of rounds, its figures, and its files.</summary>
    private static readonly string[] Secrets =
    [
        "SECRET-name",
        "SECRET-setting",
        "\"ada\"",
        @"(?<![\w.])73519\b",
        @"[lL]oss"": ?\d",
        "SECRET-file",
        "safetensors",
    ];

    private static readonly string[] Routes =
    [
        "/",
        "/healthz",
        "/readyz",
        "/metrics",
        "/status.json",
        "/console.json",
        "/console/events",
        "/results.json",
        Relay.Pages.ConsoleFiles.Drawing,
        "/jobs/1",
        "/jobs/1/trees/0",
        "/jobs/1/files/result.txt",
        "/jobs/2",
    ];

    private static readonly string[] Operations =
    [
        "hold?job=1",
        "go-on?job=1",
        "end?job=1",
        "remove/0?job=1",
        "stop/1",
        "resume/1",
        "retry/1",
        "delete/1",
    ];

    private static readonly JobNumber First = new() { Number = 1 };

    [Slow]
    [Fact]
    public async Task EveryMethodAndRoute_ShowsAnotherAnalystNothing_WhileItWaitsOrRunsAndAfterARestore()
    {
        string seenByReader;
        await using (var service = await StartAsync())
        {
            service.Sites = ["north"];
            await SubmitAsync(service, "ada", "bob");
            await service.Jobs.SubmitAsync(new JobSubmission { Name = "public" }, As("eve"));
            await service.UntilAsync(1, job => job.Waiting.Length > 0, TimeSpan.FromMilliseconds(5));
            Assert.DoesNotContain("job 1:", await RequireHiddenAsync(service), StringComparison.Ordinal);

            await Assert.ThrowsAsync<RpcException>(() => service.JoinAsync("south"));
            var node = await service.JoinAsync("north");
            await node.ExpectAsync(frame => frame.Head);
            await node.UploadAsync(1, new float[Some.Model.Layout.Length]);
            await service.UntilAsync(async () =>
                (await GetAsync(service, "bob", "/console.json")).Contains("trainingLoss", StringComparison.Ordinal)
            );
            string seen = await RequireHiddenAsync(service);
            Assert.Contains("\"Busy\"", seen, StringComparison.Ordinal);
            Assert.Contains("queued behind a private job", seen, StringComparison.Ordinal);
            Assert.DoesNotMatch(@"(?m)north|^demofl_(model|clip|round_(selected|minimum|intersection))", seen);
            seenByReader = await ReadRoutesAsync(service, "bob");

            using var watched = await SendAsync(service, "eve", HttpMethod.Get, "/console/events");
            Folder.Write("jobs/0001/result.txt", "SECRET-file");
            service.Rules = service.Rules with { Rounds = 2 };
            await service.Jobs.StopAsync(First, As("ada"));
            await service.UntilAsync(1, JobStore.IsOver);
            node.Dispose();
            string updates = await ReadUntilSecondJobRunsAsync(service, watched);
            Assert.All(Secrets, secret => Assert.DoesNotMatch(secret, updates));
            Assert.DoesNotMatch("SECRET|Committed|job's sites", string.Join('\n', service.Log.Lines.All.Select(line => line.Text)));
        }

        using var elsewhere = new TemporaryFolder();
        ServiceBackup.Create(Folder.Path, elsewhere["backup"]);
        ServiceBackup.Restore(elsewhere["backup"], elsewhere["restored"]);
        await using var restarted = await TestService.StartAsync(elsewhere["restored"]);
        await CreateTokensAsync(restarted);
        await RequireHiddenAsync(restarted);
        seenByReader += await ReadRoutesAsync(restarted, "bob");
        Assert.All(Secrets, secret => Assert.Matches(secret, seenByReader));
        Assert.Equal("SECRET-name", (await restarted.ShowAsync(1)).Name);
    }

    /// <summary>The routes are cases of two switches, so their source is the only list.</summary>
    [Fact]
    public void Routes_OfThisTest_AreAllThatTheServerHas()
    {
        string[] files = ["Hosting/HttpPages.cs", "Pages/ResultPages.cs"];
        string source = string.Concat(
            files.Select(file => File.ReadAllText(Path.Combine(Repository.Root, "src", "Roles", "DemoFl.Relay", file)))
        );
        var served = Regex.Matches(source, "\"(/[\\w./]*)\"").Select(literal => literal.Groups[1].Value).ToArray();

        Assert.Contains("/console/events", served);
        Assert.All(served, route => Assert.Contains(Routes, tried => tried.StartsWith(route, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(false, "auto", true)]
    [InlineData(false, "author", false)]
    [InlineData(true, "auto", false)]
    [InlineData(true, "all", true)]
    [InlineData(true, "bob,eve", true)]
    public async Task Submit_WithTheServicesDefault_FixesTheReadersOfTheJobAndItsRetry(bool isDefault, string readers, bool isShown)
    {
        await using (var service = await StartAsync(isDefault))
        {
            await SubmitAsync(service, "ada", readers);
            await service.Jobs.StopAsync(First, As("ada"));
            await service.UntilAsync(1, JobStore.IsOver);
        }

        await using var withoutDefault = await TestService.StartAsync(Folder.Path);
        await withoutDefault.Jobs.RetryAsync(First, ScriptedJobs.Call);
        Assert.Equal(2, (await withoutDefault.Jobs.ListAsync(new JobListRequest(), As("ada"))).Jobs.Count);
        Assert.Equal(isShown ? 2 : 0, (await withoutDefault.Jobs.ListAsync(new JobListRequest(), As("eve"))).Jobs.Count);
    }

    [Fact]
    public async Task Submit_WithAMistypedReader_IsRefused()
    {
        await using var service = await StartAsync();
        var refusal = await Assert.ThrowsAsync<RpcException>(() => SubmitAsync(service, "ada", "bob,eva"));
        Assert.Equal("readers: the server has no user 'eva'. Write users' names, or author, or all.", refusal.Status.Detail);
    }

    [Theory]
    [InlineData("all", "all", true)]
    [InlineData("all", "author", false)]
    [InlineData("author", "bob", true)]
    [InlineData("bob,eve", "bob", false)]
    public void MayMention_AnotherJob_OnlyIfEveryReaderSeesIt(string readers, string others, bool may)
    {
        Assert.Equal(may, JobAccess.MayMention(JobFor(readers), JobFor(others)));

        static JobEntry JobFor(string names) => new() { Author = "ada", Settings = { ["readers"] = names } };
    }

    private static CallOptions As(string? user) => new(user is null ? null : JobCalls.Headers(user), DateTime.UtcNow + TestServer.Patience);

    private static async Task SubmitAsync(TestService service, string author, string readers)
    {
        var job = new JobSubmission { Name = "SECRET-name", Settings = { ["model"] = "SECRET-setting", ["readers"] = readers } };
        await service.Jobs.SubmitAsync(job, As(author));
    }

    private async Task<TestService> StartAsync(bool hasPrivateJobs = false)
    {
        var service = await TestService.StartAsync(Folder.Path, hasPrivateJobs: hasPrivateJobs);
        service.Rules = service.Rules with { Rounds = 73_519 };
        await CreateTokensAsync(service);
        return service;
    }

    private static async Task CreateTokensAsync(TestService service)
    {
        foreach (string name in (string[])["ada", "bob", "eve", "vic"])
        {
            var token = new AccessToken
            {
                Name = name,
                Role = name == "vic" ? AccessRole.Viewer : AccessRole.Analyst,
                Sha256 = TokenRules.HashOf(name),
            };
            await service.Tokens.CreateAsync(token, ScriptedJobs.Call);
        }
    }

    /// <summary>Returns all that eve and vic can read, and a caller on the server's machine without a token.</summary>
    private static async Task<string> RequireHiddenAsync(TestService service)
    {
        string seen = "";
        foreach (string? user in (string?[])["eve", "vic", null])
        {
            seen += await ReadRoutesAsync(service, user);
            foreach (string operation in Operations)
            {
                using var answer = await SendAsync(service, user, HttpMethod.Post, $"/operate/{operation}");
                Assert.False(answer.IsSuccessStatusCode, operation);
                seen += await answer.Content.ReadAsStringAsync();
            }

            foreach (string method in AccessTable.Rules.Keys)
            {
                seen += await CallAsync(service, user, method);
            }
        }

        // An analyst may resume jobs, so only the job's privacy refuses this.
        using var resumed = await SendAsync(service, "eve", HttpMethod.Post, "/operate/resume/1");
        Assert.Equal(System.Net.HttpStatusCode.NotFound, resumed.StatusCode);
        Assert.All(Secrets, secret => Assert.DoesNotMatch(secret, seen));
        return seen;
    }

    /// <summary>Sends the job's number, which is field 1 of every request that names a job. Only lists may come back.</summary>
    private static async Task<string> CallAsync(TestService service, string? user, string path)
    {
        string[] parts = path.Split('/');
        switch (parts[1..])
        {
            case ["demofl.v1.Coordinator", "GetStatus"]:
                return $"{await service.Coordinator.GetStatusAsync(new StatusRequest(), As(user))}";
            case ["demofl.v1.Jobs", "List"] when user is not null:
                return $"{await service.Jobs.ListAsync(new JobListRequest(), As(user))}";
            case ["demofl.v1.Jobs", "Projects"] when user is not null:
                using (var projects = service.Jobs.Projects(new ProjectsRequest(), As(user)))
                {
                    return string.Concat(await projects.ResponseStream.ReadAllAsync().ToListAsync());
                }
        }

        var bytes = Marshallers.Create(message => message, (byte[] message) => message);
        var method = new Method<byte[], byte[]>(MethodType.ServerStreaming, parts[1], parts[2], bytes, bytes);
        if (parts[1] == "grpc.health.v1.Health")
        {
            using var probe = service.Invoker.AsyncServerStreamingCall(method, null, As(user), []);
            Assert.True(await probe.ResponseStream.MoveNext());
            Assert.True(probe.ResponseStream.Current is [0x08, _], $"{path} answers with more than a status");
            return "";
        }

        // A driver names its job inside its first frame.
        var attach = new DriverAttach { Number = First.Number, Driver = ByteString.CopyFrom(new byte[16]) };
        IMessage request = parts[2] == "Drive" ? new DriverFrame { Attach = attach } : First;
        using var call = service.Invoker.AsyncServerStreamingCall(method, null, As(user), request.ToByteArray());
        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            await foreach (byte[] message in call.ResponseStream.ReadAllAsync())
            {
                Assert.True(message is [], $"{path} answers");
            }
        });
        if (user == "eve" && parts[1..] is ["demofl.v1.Jobs", not "Upload"])
        {
            Assert.Equal("There is no job 1. `demofl job list` shows them.", refusal.Status.Detail);
        }

        return refusal.Status.Detail;
    }

    /// <summary>The console's stream has the end of the private job by then.</summary>
    private static async Task<string> ReadUntilSecondJobRunsAsync(TestService service, HttpResponseMessage stream)
    {
        using var reader = new StreamReader(await stream.Content.ReadAsStreamAsync());
        var reading = Task.Run(async () =>
        {
            string updates = "";
            while (!updates.Contains("\"job\":2", StringComparison.Ordinal))
            {
                updates += await reader.ReadLineAsync() ?? throw new EndOfStreamException();
            }

            return updates;
        });
        await service.UntilAsync(2, _ => reading.IsCompleted, TimeSpan.FromMilliseconds(5));
        return await reading;
    }

    private static async Task<string> ReadRoutesAsync(TestService service, string? user) =>
        string.Join('\n', await Task.WhenAll(Routes.Select(route => GetAsync(service, user, route))));

    private static async Task<string> GetAsync(TestService service, string? user, string route)
    {
        using var answer = await SendAsync(service, user, HttpMethod.Get, route);
        using var reader = new StreamReader(await answer.Content.ReadAsStreamAsync());
        bool isEndless = answer.Content.Headers.ContentType?.MediaType == "text/event-stream";
        return isEndless ? await reader.ReadLineAsync() + await reader.ReadLineAsync() : await reader.ReadToEndAsync();
    }

    private static async Task<HttpResponseMessage> SendAsync(TestService service, string? user, HttpMethod method, string route)
    {
        using var pages = new HttpClient();
        using var request = new HttpRequestMessage(method, new Uri(service.Pages, route));
        request.Headers.Authorization = user is null ? null : new("Bearer", user);
        request.Headers.ConnectionClose = true;
        return await pages.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }
}
