using System.Net;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;

namespace DemoFl.Cli.Tests;

/// <summary>What the commands tell an operator, who would otherwise have to remember it.</summary>
public sealed class OperatorWarningTests : Hosting.Tests.Kits.ConfiguredTests
{
    private static readonly IdentityKey Key = IdentityKey.Create();

    private ServerSettings Settings =>
        new()
        {
            Key = Key,
            Trust = new FirstUseTrust(),
            Folder = Directory.CreateDirectory(Folder["hub"]).FullName,
            Port = 0,
            HttpPort = 0,
            AdminToken = AdminToken.LoadOrCreate(Folder["admin.token"]),
        };

    [Fact]
    public void Console_BeyondLoopback_WarnsOfMissingTls()
    {
        var open = Settings with { Address = IPAddress.Any };

        Assert.Matches("--http-tls", ServerExposure.OfConsole(open)?.Text);
        Assert.Null(ServerExposure.OfConsole(open with { HttpTls = true }));
        Assert.Null(ServerExposure.OfConsole(open with { IsHttpTrusted = true }));
        Assert.Null(ServerExposure.OfConsole(open with { HttpPort = null }));
        Assert.Null(ServerExposure.OfConsole(Settings));
    }

    [Theory]
    [InlineData(false, HttpStatusCode.OK)]
    [InlineData(true, HttpStatusCode.Unauthorized)]
    public async Task Results_ForALocalCaller_NeedATokenOnRequest(bool requiresToken, HttpStatusCode expected)
    {
        await using var server = await JobServer.StartAsync(Settings with { HttpRequiresToken = requiresToken }, new JobDesk(), _ => { });
        using var client = new HttpClient();

        using var answer = await client.GetAsync(new Uri(server.Pages!, "results.json"));

        Assert.Equal(expected, answer.StatusCode);
    }

    [Fact]
    public void SigningKey_BesideAServersFiles_IsNamedUnlessItIsATrial()
    {
        Assert.Null(ServerExposure.OfSigningKeys(IPAddress.Any, [Folder.Path]));
        Folder.Write("organiser.key", "");

        Assert.Matches(@"organiser\.key", ServerExposure.OfSigningKeys(IPAddress.Any, [Folder.Path])?.Text);
        Assert.Null(ServerExposure.OfSigningKeys(IPAddress.Loopback, [Folder.Path]));
    }

    [UnixFact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public void Folder_ThatEveryUserCanOpen_IsNamed()
    {
        // The usual temporary folder may be private.
        var run = Directory.CreateDirectory($"/tmp/demofl-{Guid.NewGuid():N}/jobs").Parent!;
        run.UnixFileMode |= UnixFileMode.OtherExecute;
        string? open = ServerExposure.OfFolder(run.FullName)?.Text;
        run.UnixFileMode &= ~UnixFileMode.OtherExecute;
        string? closed = ServerExposure.OfFolder(run.FullName)?.Text;
        run.Delete(recursive: true);

        Assert.Matches("chmod", open);
        Assert.Null(closed);
    }

    [Theory]
    [InlineData("schema", "s.json")]
    [InlineData("data", "rows.csv")]
    public void JobPath_WithAnotherFileBesideTheJob_Warns(string key, string name)
    {
        Directory.CreateDirectory(Folder["study"]);
        string job = Folder.Write("study/job.yaml", $"{key}: {name}\n");
        Folder.Write(name, "one");
        Folder.Write($"study/{name}", "one");
        Assert.Empty(Hosting.Runs.JobPaths.Ambiguities(job, [], Folder.Path));

        Folder.Write($"study/{name}", "two");

        Assert.Single(Hosting.Runs.JobPaths.Ambiguities(job, [], Folder.Path));
        Assert.Empty(Hosting.Runs.JobPaths.Ambiguities(job, [$"{key}={name}"], Folder.Path));
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(4, 0)]
    public void Institutions_WithoutOneToSpare_AreTold(int parties, int notes)
    {
        var values = JobFile.Read(null, [$"parties={parties}", "layout=rotating"]);

        Assert.Equal(notes, Cli.Output.InstitutionNotes.Of(values, JobFactory.Make(values)).Count());
    }

    [Fact]
    public void NodeCertificate_ThatEndsSoon_IsDueUntilItIsRenewed()
    {
        var now = DateTimeOffset.UtcNow;
        var expiries = new Relay.Presence.NodeExpiries();
        using var authority = FederationAuthority.CreateAuthority("ca", TimeSpan.FromDays(999), now);
        foreach (var (days, isDue) in new[] { (13, true), (15, false) })
        {
            using var certificate = FederationAuthority.IssueNode(authority, "north", Key.PublicKey, TimeSpan.FromDays(days), now);
            expiries.NoteCertificate("north", certificate.RawData);

            Assert.Equal(isDue, Assert.Single(expiries.Of(_ => true, now)).IsDue(now));
            Assert.Empty(expiries.Of(_ => false, now));
        }
    }

    [Theory]
    [InlineData(364, 1)]
    [InlineData(366, 0)]
    public async Task Status_OfTheNodesAuthority_WarnsAYearAhead(int days, int warnings)
    {
        using var authority = FederationAuthority.CreateAuthority("ca", TimeSpan.FromDays(days), DateTimeOffset.UtcNow);
        await using var server = await JobServer.StartAsync(Settings with { Trust = new FederationTrust([authority]) }, new JobDesk(), _ =>
        { });

        string[] command = ["status", "--server", $"{server.Address}"];
        var status = await RunAsync(command);
        var (strict, _, _) = await ConsoleRun.InvokeAsync([.. command, "--json", "--fail-on-warning"]);
        var (lenient, text, _) = await ConsoleRun.InvokeAsync([.. command, "--fail-on-warning", "--ignore-warning", "certificate-expires"]);

        Assert.Equal(warnings, status["warnings"]!.AsArray().Count);
        Assert.Equal(Enumerable.Repeat("certificate-expires", warnings), status["diagnostics"]!.AsArray().Select(d => $"{d!["code"]}"));
        Assert.Equal((warnings > 0 ? 6 : 0, 0), (strict, lenient));
        Assert.DoesNotContain("expires", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Health_WithOneServerDown_SucceedsAndNamesIt()
    {
        using var closed = new ReservedPorts(1);
        await using var server = await JobServer.StartAsync(Settings, new JobDesk(), _ => { });

        var answer = await ConsoleRun.InvokeAsync("health", "--server", $"{server.Address},http://127.0.0.1:{closed[0]}");

        string warning = $"Warning: 127.0.0.1:{closed[0]} is not healthy; another server is. [server-unhealthy]\n";
        Assert.Equal((ExitCode.Success, "yes\n", warning), answer);
    }

    [Fact]
    public async Task Tokens_OfAnAccessReview_IncludeTheRostersPeopleAndOpenJobs()
    {
        await using var server = await StartWithRosterAsync();
        string[] admin = ["--server", $"{server.Address}", "--token-file", Folder["admin.token"]];
        await RunAsync(["token", "create", "bob", "--role", "analyst", "--out", Folder["bob.token"], .. admin]);
        await RunAsync(["job", "submit", "--set", "rounds=1", .. admin[..3], Folder["bob.token"]]);

        Assert.Matches("ada +analyst +the signed roster", (await ConsoleRun.InvokeAsync(["token", "list", .. admin])).Output);
        Assert.Matches("unfinished jobs continue: 1", (await ConsoleRun.InvokeAsync(["token", "revoke", "bob", .. admin])).Output);
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(["token", "revoke", "ada", .. admin]);
        ErrorTable.AssertSays("That person is in the signed roster. Ask the organiser to remove the name there.", exitCode, error);
    }

    [Fact]
    public async Task Backup_OfAService_SaysWhatItLacksAndWhichRosterItHas()
    {
        await using var server = await StartWithRosterAsync();
        string[] admin = ["--server", $"{server.Address}", "--token-file", Folder["admin.token"]];
        await RunAsync(["job", "submit", "--set", "rounds=1", .. admin]);
        await RunAsync(["job", "stop", "1", .. admin]);

        var created = await ConsoleRun.InvokeAsync("backup", "create", Folder["hub"], Folder["backup.tar"]);
        var restored = await ConsoleRun.InvokeAsync("backup", "restore", Folder["backup.tar"], Folder["again"]);

        Assert.Matches("Save separately: keys, tokens", created.Output);
        Assert.Matches("has roster version 1 .* Install the newest kit", restored.Output);
    }

    private Task<JobServer> StartWithRosterAsync()
    {
        var content = new RosterContent("study", Roster.Empty.With(new RosterEntry("hub", Key.PublicKey, IsServer: true)))
        {
            People = [new RosterPerson("ada", PersonRole.Analyst, JoinTokens.HashOf("ada's token"))],
        };
        using var organiser = IdentityKey.Create();
        var store = new RosterStore(SignedRoster.Sign(content, organiser), Folder["hub", RosterStore.FolderName]);
        return JobServer.StartAsync(Settings with { Trust = new RosterTrust(store) }, new JobDesk(), _ => { });
    }
}
