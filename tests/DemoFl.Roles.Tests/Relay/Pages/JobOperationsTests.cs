using System.Net;
using System.Text.Json.Nodes;
using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Pages;

/// <summary>
/// The analyst ada is the author of two private jobs, which the analyst bob and the viewer vic may read. eve is another analyst, and root
/// an administrator. Each name is also its token.
/// </summary>
[Slow]
public sealed class JobOperationsTests : FolderTests
{
    private static readonly string[] Users = ["ada", "bob", "eve", "vic", "root"];

    [Fact]
    public async Task Actions_ByEachUser_AreOfferedAllowedAndAuditedAsForTheCommand()
    {
        (string Action, uint Job, string[] Refused, string Allowed)[] steps =
        [
            ("resume", 1, ["vic", "eve", "bob"], "ada"),
            ("retry", 2, ["vic", "eve"], "bob"),
            ("stop", 3, ["vic", "eve", "ada"], "bob"),
            ("delete", 3, ["vic", "eve", "ada"], "bob"),
            ("delete", 2, ["bob"], "root"),
        ];
        await using var console = await StartAsync("console");
        await using var command = await StartAsync("command");
        foreach (var (action, job, refused, allowed) in steps)
        {
            foreach (string user in refused)
            {
                await RequireSameRefusalAsync(user, action, job);
            }

            Assert.Contains(action, await OfferedAsync(console, allowed, job));
            Assert.Equal(HttpStatusCode.Accepted, (await SendAsync(console, allowed, HttpMethod.Post, $"operate/{action}/{job}")).Status);
            await CallAsync(command, allowed, action, job);
            if (action == "stop")
            {
                await Task.WhenAll(console.UntilAsync(job, JobStore.IsOver), command.UntilAsync(job, JobStore.IsOver));
            }
        }

        await RequireSameRefusalAsync("ada", "delete", 1);
        await RequireSameRefusalAsync("ada", "retry", 1);
        Assert.Equal(1u, Assert.Single((await console.Jobs.ListAsync(new JobListRequest(), ScriptedJobs.Call)).Jobs).Number);
        Assert.Equal(AuditOf("command"), AuditOf("console"));
        Assert.Contains(AuditOf("console"), line => line.EndsWith("root delete 2 job 2 (private)", StringComparison.Ordinal));

        async Task RequireSameRefusalAsync(string user, string action, uint job)
        {
            Assert.DoesNotContain(action, await OfferedAsync(console, user, job));
            var refusal = await Assert.ThrowsAsync<RpcException>(() => CallAsync(command, user, action, job));
            var (status, text) = await SendAsync(console, user, HttpMethod.Post, $"operate/{action}/{job}");
            Assert.Equal(refusal.Status.Detail, text);
            Assert.InRange((int)status, 403, 409);
        }
    }

    /// <summary>Another site's page has no token, even if its name resolves to this machine. Its CORS preflight fails too.</summary>
    [Fact]
    public async Task Actions_WithoutTheTokensHeader_AreRefusedOnTheServersOwnMachine()
    {
        await using var service = await StartAsync("service");
        using var http = new HttpClient { BaseAddress = service.Pages };
        foreach (string action in (string[])["stop", "resume", "retry", "delete"])
        {
            foreach (string host in (string[])["localhost", "other.example"])
            {
                using var post = new HttpRequestMessage(HttpMethod.Post, $"operate/{action}/1") { Headers = { Host = host } };
                using var answer = await http.SendAsync(post);
                Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
            }

            Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(service, "ada", HttpMethod.Get, $"operate/{action}/1")).Status);
        }

        using var preflight = new HttpRequestMessage(HttpMethod.Options, "operate/delete/1");
        preflight.Headers.Add("Origin", "https://other.example");
        preflight.Headers.Add("Access-Control-Request-Method", "POST");
        using var permission = await http.SendAsync(preflight);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, permission.StatusCode);
        Assert.Equal(JobState.Stopped, (await service.ShowAsync(1)).State);
    }

    private static Task<JobEntry> CallAsync(TestService service, string user, string action, uint number)
    {
        var job = new JobNumber { Number = number };
        var headers = JobCalls.Headers(user);
        return action switch
        {
            "stop" => service.Jobs.StopAsync(job, headers).ResponseAsync,
            "resume" => service.Jobs.ResumeAsync(job, headers).ResponseAsync,
            "retry" => service.Jobs.RetryAsync(job, headers).ResponseAsync,
            _ => service.Jobs.DeleteAsync(job, headers).ResponseAsync,
        };
    }

    private static async Task<string[]> OfferedAsync(TestService service, string user, uint number)
    {
        var results = JsonNode.Parse((await SendAsync(service, user, HttpMethod.Get, "results.json")).Text)!;
        var job = results["jobs"]!.AsArray().SingleOrDefault(listed => (uint)listed!["number"]! == number);
        return job is null ? [] : [.. job["actions"]!.AsArray().GetValues<string>()];
    }

    private static async Task<(HttpStatusCode Status, string Text)> SendAsync(TestService to, string user, HttpMethod method, string route)
    {
        using var http = new HttpClient { BaseAddress = to.Pages };
        using var request = new HttpRequestMessage(method, route);
        request.Headers.Authorization = new("Bearer", user);
        request.Headers.ConnectionClose = true;
        using var answer = await http.SendAsync(request);
        return (answer.StatusCode, (await answer.Content.ReadAsStringAsync()).Trim());
    }

    private async Task<TestService> StartAsync(string folder)
    {
        var store = JobStore.Open(Folder[folder]);
        var stopped = new JobEntry
        {
            Name = "trial",
            Author = "ada",
            State = JobState.Stopped,
            Settings = { ["readers"] = "bob,vic" },
        };
        store.Take(new JobEntry(stopped) { Number = 1 });
        store.Take(new JobEntry(stopped) { Number = 2 });
        var service = await TestService.StartAsync(Folder[folder]);
        foreach (string name in Users)
        {
            var token = new AccessToken
            {
                Name = name,
                Sha256 = TokenRules.HashOf(name),
                Role = name switch
                {
                    "vic" => AccessRole.Viewer,
                    "root" => AccessRole.Administrator,
                    _ => AccessRole.Analyst,
                },
            };
            await service.Tokens.CreateAsync(token, ScriptedJobs.Call);
        }

        return service;
    }

    /// <summary>The users' actions and refusals, without their times, addresses and routes.</summary>
    private string[] AuditOf(string folder) =>
        [
            .. File.ReadLines(Folder[$"{folder}/audit.jsonl"])
                .Select(line => JsonNode.Parse(line)!)
                .Where(line => line["user"] is not null || $"{line["kind"]}" == "message_refused")
                .Select(line => $"{line["kind"]} {line["user"]} {line["action"]} {line["job"]} {line["reason"]}"),
        ];
}
