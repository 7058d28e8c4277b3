using DemoFl.Cli;
using DemoFl.Cli.Tests;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Identity;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Hosting.Tests.Kits;

[Slow]
public sealed partial class KitTests : ConfiguredTests
{
    private const string Damaged = "{file} is not an intact {kind} of a known format version. Ask its sender for the file again.";
    private const string OtherKeys =
        "This kit was not made for the keys of '{name}' in {folder}. "
        + "Install it in the folder where you ran `demofl kit request`, or send the organiser that folder's request.";
    private const string Undoes =
        "These files are older than {roster}, and would undo its changes: {changes}. "
        + "Update the federation file and the requests, or confirm each with --allow-undo NAME.";
    private const string NoSuccessor =
        "This kit cannot replace the one installed in {folder}. {reason} Ask the organiser for the newest kit.";

    private static readonly (string Kind, string Name)[] Everyone =
    [
        ("server", "s1"),
        ("server", "s2"),
        ("server", "s3"),
        ("site", "north"),
        ("site", "east"),
        ("person", "ada"),
    ];

    private string Federation => Folder["federation.yaml"];

    private SignedRoster Roster => SignedRoster.Load(Folder["organiser", "roster.txt"]);

    [Fact]
    public async Task Issue_Kits_HoldNoSecretAndInstallToWorkingConfigurations()
    {
        var issued = await FoundAsync("s1: {host: localhost}\n  s2: {host: '::1'}\n  s3: {host: 192.0.2.1}");

        string kits = string.Concat(Directory.GetFiles(Folder["kits"]).Concat(Directory.GetFiles(Folder.Path)).Select(File.ReadAllText));
        Assert.DoesNotContain("PRIVATE", kits, StringComparison.Ordinal);
        Assert.DoesNotContain(AdminToken.Read(Folder["ada", "keys", "ada.token"]), kits, StringComparison.Ordinal);
        foreach (var (member, (kind, name)) in issued["members"]!.AsArray().Zip(Everyone))
        {
            Assert.Equal((await RequestAsync(kind, name)).Text("fingerprint"), member!.AsObject().Text("fingerprint"));
            Assert.Equal(issued.Text("organiser"), (await InstallAsync(name)).Text("organiser"));
        }

        var server = Parse("server", "--config", Folder["s1", "server.yaml"]);
        using var own = PemFiles.LoadOwnCertificate(server.GetValue<FileInfo>("--tls-cert")!.FullName, Folder["s1", "keys", "s1-tls.key"]);
        var trust = new ServerTrust(PemFiles.LoadCertificates(Parse("job", "list").GetValue<FileInfo>("--tls-ca")!.FullName));
        Assert.IsType<TrustDecision.Trusted>(trust.Judge(own.Certificate, [], "localhost", DateTimeOffset.UtcNow));
        Assert.Equal(Folder["ada", "keys", "ada.token"], Parse("status").GetValue<FileInfo>("--token-file")!.FullName);
    }

    [Fact]
    public async Task Install_Fingerprint_MustBeTheOrganisersInFull()
    {
        const string Mismatch =
            "This kit's organiser has another fingerprint, so nothing was installed. "
            + "Check all 32 digits with the organiser by phone. If they are right, do not use this kit.";
        string right = (await FoundAsync()).Text("organiser");
        string[] install = ["kit", "install", Folder["kits", "north.kit"], "--folder", Folder["north"], "--fingerprint"];
        foreach (string wrong in new[] { "", right[..^1], right[..^1] + (right[^1] == '0' ? '1' : '0') })
        {
            await RefusesAsync(Mismatch, [.. install, wrong]);
        }

        await RunAsync([.. install, right]);
        await RunAsync([.. install, string.Concat(right.Split(' ')).ToUpperInvariant()]);
        Assert.True(File.Exists(Folder["north", "node.yaml"]));
    }

    [Fact]
    public async Task Issue_Changes_SignTheNextVersionAndRevoke()
    {
        await FoundAsync();
        var east = Roster.Content.Members.Find("east")!;
        Assert.Equal(1, (await IssueAsync()).Number("version"));
        File.WriteAllText(Federation, File.ReadAllText(Federation).Replace(", east", "").Replace("analyst", "viewer"));
        File.Delete(Folder["north", "keys", "north.key"]);
        await RequestAsync("site", "north");
        Assert.Equal("", $"{(await RunAsync("kit", "issue", Federation, "--dry-run", "--no-publish"))["members"]![0]!["change"]}");
        File.Delete(Folder["s1", "keys", "s1-tls.key"]);
        await RequestAsync("server", "s1");

        var planned = await RunAsync("kit", "issue", Federation, "--dry-run", "--no-publish");

        Assert.Equal(["new key", "new key", "changed", "removed"], planned["members"]!.AsArray().Select(m => m!.AsObject().Text("change")));
        var (_, told, _) = await ConsoleRun.InvokeAsync(["kit", "issue", Federation, "--dry-run", "--no-publish"]);
        Assert.Contains("every owner has approved the new set", told, StringComparison.Ordinal);
        Assert.Contains("Confirm the fingerprints of s1 and north by phone", told, StringComparison.Ordinal);
        Assert.Contains("A server can withhold a revocation", told, StringComparison.Ordinal);
        Assert.Equal(1, Roster.Version);
        Assert.Equal(2, (await IssueAsync()).Number("version"));
        Assert.True(Roster.Revokes(east.PublicKey.Span));
        Assert.False(File.Exists(Folder["kits", "east.kit"]));
    }

    [Fact]
    public async Task Issue_SparesAndCandidates_AreInTheRoster()
    {
        await FoundAsync();
        await RequestAsync("spare", "uni");
        File.AppendAllText(Federation, "spares: [uni]\n");
        await IssueAsync();
        File.WriteAllText(Federation, $"candidates: [uni, east]\n{File.ReadAllText(Federation)}");

        Assert.Equal(3, (await IssueAsync()).Number("version"));

        Assert.Equal(["uni", "east"], Roster.Content.Candidates);
        Assert.Equal(["north", "east"], Roster.Content.Members.Entries.Where(entry => entry.IsSite).Select(entry => entry.Name));
        Assert.Equal("spare", (await InstallAsync("uni")).Text("kind"));
        var node = new NodeCommand();
        Assert.True(node.DataOf(new ProgramCommand(node.Build()).Read(["node", "--config", Folder["uni", "node.yaml"]])).IsEmpty);
    }

    [LinuxFact]
    public async Task Install_OnlyAsRootWithAService_AdvisesADedicatedUser()
    {
        await FoundAsync();

        var site = await ConsoleRun.InvokeAsync("kit", "install", Folder["kits", "north.kit"], "--folder", Folder["north"]);
        var person = await ConsoleRun.InvokeAsync("kit", "install", Folder["kits", "ada.kit"], "--folder", Folder["ada"]);

        Assert.Equal(Environment.UserName == "root", site.Output.Contains("dedicated user", StringComparison.Ordinal));
        Assert.DoesNotContain("dedicated user", person.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("east", true)]
    [InlineData("north", false)]
    public async Task Sign_WithoutTheLastCandidate_Warns(string removed, bool warns)
    {
        await FoundAsync();
        File.AppendAllText(Federation, "candidates: [east]\n");
        await IssueAsync();
        string members = Folder.Write("members.txt", string.Join('\n', Roster.Content.Members.Entries.Where(e => e.Name != removed)));
        string[] files = ["--key", Folder["organiser", "organiser.key"], "--out", Folder["organiser", "roster.txt"]];

        var (exitCode, output, error) = await ConsoleRun.InvokeAsync([
            "roster",
            "sign",
            members,
            "--federation",
            Roster.Content.Federation,
            .. files,
        ]);

        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Equal(warns, error.Contains("any site may now lead", StringComparison.Ordinal));
        Assert.Contains("A server can withhold a revocation", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Issue_NoServerUp_SaysThatTheChangeIsNotInForce()
    {
        using var closed = new ReservedPorts(1);
        await FoundAsync($"s1: {{host: 127.0.0.1, port: {closed[0]}}}");
        File.WriteAllText(Federation, File.ReadAllText(Federation).Replace(", east", ""));
        await IssueAsync();

        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("kit", "issue", Federation);

        ErrorTable.AssertSays(
            "The kits are written, but no server has confirmed their roster, so a change is not in force. "
                + "Run this again when a server is up, or install the servers' kits, which renew their certificates. {reason}",
            exitCode,
            error
        );
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Issue_FromAnOlderCopy_UndoesOnlyWhatIsConfirmed(int unpublished)
    {
        int port = ReservedPorts.ForRestarts();
        await FoundAsync($"s1: {{host: 127.0.0.1, port: {port}}}");
        await InstallAsync("s1");
        var first = Roster;
        var store = new RosterStore(Roster);
        using var key = IdentityKey.Load(Folder["s1", "keys", "s1.key"]);
        using var chain = PemFiles.LoadOwnCertificate(Folder["s1", "s1-tls.crt"], Folder["s1", "keys", "s1-tls.key"]);
        using var run = new TemporaryFolder();
        var settings = new Relay.ServerSettings
        {
            Key = key,
            Trust = new RosterTrust(store),
            Folder = run.Path,
            Port = port,
            Chain = chain,
        };
        await using var server = await Relay.Hosting.Listener.StartAsync(settings, run["audit.jsonl"], _ => { }, TimeProvider.System);
        string[] saved = [Federation, Folder["ada.request"], Folder["organiser", "roster.txt"]];
        var backup = saved.ToDictionary(path => path, File.ReadAllText);
        File.Delete(Folder["ada", "keys", "ada.token"]);
        await RequestAsync("person", "ada");
        await RequestAsync("site", "west");
        File.WriteAllText(Federation, backup[Federation].Replace("east", "west"));
        await RunAsync("kit", "issue", Federation);

        Array.ForEach(saved, path => File.WriteAllText(path, backup[path]));
        for (int i = 0; i < unpublished; i++)
        {
            File.WriteAllText(Federation, backup[Federation].Replace("analyst", i == 0 ? "viewer" : "analyst"));
            await IssueAsync();
        }

        var (_, _, warning) = await ConsoleRun.InvokeAsync("kit", "issue", Federation, "--dry-run");
        Assert.Contains("east (added), ada (new key), west (removed).", warning, StringComparison.Ordinal);
        await RefusesAsync(Undoes, "kit", "issue", Federation, "--allow-undo", "east");

        await RequestAsync("person", "ada");
        File.WriteAllText(Federation, backup[Federation].Replace("east", "east, west"));
        await RunAsync("kit", "issue", Federation, "--allow-undo", "east");
        Assert.True(store.Current.IsSameAs(Roster));
        Assert.Equal(["ada"], store.Current.RevokedIn(first.Content));
    }

    [Fact]
    public async Task Issue_RevokedKeyInACurrentFolder_IsAdmittedOnlyByListingItsNameAgain()
    {
        await FoundAsync();
        string file = File.ReadAllText(Federation);
        string request = File.ReadAllText(Folder["north.request"]);
        File.Delete(Folder["north", "keys", "north.key"]);
        await RequestAsync("site", "north");
        File.WriteAllText(Federation, file.Replace(", east", ""));
        await IssueAsync();

        File.WriteAllText(Federation, file);
        Assert.Contains("of east would be valid again", await WarningsOfIssueAsync("--dry-run"), StringComparison.Ordinal);
        var (exitCode, _, warning) = await ConsoleRun.InvokeAsync("kit", "issue", Federation, "--no-publish");
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Contains("of east is valid again", warning, StringComparison.Ordinal);

        File.WriteAllText(Folder["north.request"], request);
        await RefusesAsync(Undoes, "kit", "issue", Federation, "--no-publish");
    }

    [Fact]
    public async Task Issue_BehindAServerThatSendsOnlyItsVersion_IsRefused()
    {
        System.Security.Cryptography.X509Certificates.X509Certificate2? certificate = null;
        await using var server = await LocalWeb.StartAsync(
            web => web.Run(AnswerAsync),
            listen: listen => listen.UseHttps(https => https.ServerCertificateSelector = (_, _) => certificate)
        );
        await FoundAsync($"s1: {{host: 127.0.0.1, port: {new Uri(server.Urls.Single()).Port}}}");
        await InstallAsync("s1");
        using var chain = PemFiles.LoadOwnCertificate(Folder["s1", "s1-tls.crt"], Folder["s1", "keys", "s1-tls.key"]);
        certificate = chain.Certificate;
        const string Behind =
            "A server has roster version {version}, which this folder lacks, and cannot send it. "
            + "Copy the file in its folder run/rosters over {file} and review the changes with --dry-run.";

        await RefusesAsync(Behind, "kit", "issue", Federation);

        // A gRPC frame with a receipt for version 2.
        static async Task AnswerAsync(HttpContext http)
        {
            await http.Request.Body.CopyToAsync(Stream.Null);
            http.Response.ContentType = "application/grpc";
            await http.Response.Body.WriteAsync(Convert.FromHexString("00000000020802"));
            http.Response.AppendTrailer("grpc-status", "0");
        }
    }

    [Fact]
    public async Task Issue_RosterWithAMalformedHistory_IsRefused()
    {
        await FoundAsync();
        using var key = IdentityKey.Load(Folder["organiser", "organiser.key"]);
        string statement = Roster.Text.Split("#: signature")[0] + "#: history 00 many\n";
        byte[] signature = key.Sign("roster", System.Text.Encoding.UTF8.GetBytes(statement));
        Folder.Write("organiser/roster.txt", $"{statement}#: signature {Convert.ToBase64String(signature)}\n");

        await RefusesAsync(
            "The file '{file}' is not a valid roster. A line 'history' is repeated, or has no count.",
            "kit",
            "issue",
            Federation,
            "--no-publish"
        );
    }

    [Fact]
    public async Task Sign_WithARevokedKey_WarnsOnce()
    {
        await FoundAsync();
        string members = Folder.Write("members.txt", string.Join('\n', Roster.Content.Members.Entries));
        File.WriteAllText(Federation, File.ReadAllText(Federation).Replace(", east", ""));
        await IssueAsync();
        string[] files = ["--key", Folder["organiser", "organiser.key"], "--out", Folder["organiser", "roster.txt"]];
        string[] sign = ["roster", "sign", members, "--federation", Roster.Content.Federation, .. files];

        Assert.Contains("the revoked key of east again", (await ConsoleRun.InvokeAsync(sign)).Error, StringComparison.Ordinal);
        Assert.Empty((await ConsoleRun.InvokeAsync(sign)).Error);
    }

    [Fact]
    public async Task Install_KitFromBeforeARenewal_IsRefused()
    {
        await FoundAsync();
        File.Copy(Folder["kits", "s1.kit"], Folder["earlier.kit"]);
        await RunAsync("kit", "issue", Federation, "--no-publish", "--days", "500");
        await InstallAsync("s1");
        await InstallAsync("s1");

        await RefusesAsync(NoSuccessor, "kit", "install", Folder["earlier.kit"], "--folder", Folder["s1"]);
    }

    [Fact]
    public async Task Install_LaterKit_KeepsEditedFilesAndUpdatesOthers()
    {
        await FoundAsync();
        await InstallAsync("north");
        await InstallAsync("s1");
        await InstallAsync("ada");
        File.AppendAllText(Folder["north", "policy.yaml"], "max-epochs: 2\n");
        File.AppendAllText(Folder["s1", "server.yaml"], "keep-jobs: 5\n");
        string certificate = File.ReadAllText(Folder["s1", "s1-tls.crt"]);
        File.WriteAllText(Federation, File.ReadAllText(Federation).Replace("port: 1", "port: 2"));
        await IssueAsync();

        Assert.Empty((await InstallAsync("north"))["kept"]!.AsArray());
        Assert.Equal(Folder["s1", "server.yaml"], (string?)Assert.Single((await InstallAsync("s1"))["kept"]!.AsArray()));
        await InstallAsync("ada");

        Assert.EndsWith("max-epochs: 2\n", File.ReadAllText(Folder["north", "policy.yaml"]), StringComparison.Ordinal);
        Assert.Equal(5, Parse("server", "--config", Folder["s1", "server.yaml"]).GetValue<int?>("--keep-jobs"));
        Assert.Equal(2, Parse("server", "--config", Folder["s1", "server.yaml.new"]).GetValue<int>("--port"));
        Assert.NotEqual(certificate, File.ReadAllText(Folder["s1", "s1-tls.crt"]));
        Assert.Equal(2, Assert.Single(Parse("status").GetValue<Uri[]>("--server")!).Port);
    }

    [Fact]
    public async Task Install_WrongKit_IsRefusedAndWritesNothing()
    {
        await FoundAsync();
        string first = File.ReadAllText(Folder["kits", "north.kit"]);
        string[] install = ["kit", "install", Folder["x.kit"], "--folder", Folder["north"]];
        string otherBytes = $"{JsonNode.Parse(File.ReadAllText(Folder["kits", "s1.kit"]))!["certificate"]}";
        string[] changed =
        [
            first[..^20],
            "null",
            first.Replace("\"north\"", "\"../north\""),
            first.Replace("\"north\"", "\"east\""),
            first.Replace($"{JsonNode.Parse(first)!["authority"]}", otherBytes),
            first.Replace("node east", "node west"),
        ];
        foreach (string text in changed)
        {
            Folder.Write("x.kit", text);
            await RefusesAsync(Damaged, install);
        }

        foreach (var (name, secret) in new[] { ("east", "east.key"), ("s1", "s1-tls.key"), ("ada", "ada.token") })
        {
            File.Delete(Folder[name, "keys", secret]);
            await RunAsync("kit", "request", Everyone.Single(p => p.Name == name).Kind, name, "--folder", Folder[name]);
            await RefusesAsync(OtherKeys, "kit", "install", Folder["kits", $"{name}.kit"], "--folder", Folder[name]);
        }

        // An older version, and then another organiser's kit for the same keys.
        File.WriteAllText(Federation, File.ReadAllText(Federation).Replace(", east", ""));
        await IssueAsync();
        await InstallAsync("north");
        Folder.Write("x.kit", first);
        await RefusesAsync(NoSuccessor, install);
        Directory.Delete(Folder["organiser"], recursive: true);
        await IssueAsync();
        var (_, _, error) = await ConsoleRun.InvokeAsync("kit", "install", Folder["kits", "north.kit"], "--folder", Folder["north"]);
        Assert.Contains("not signed by the organiser", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Issue_WrongInput_IsRefusedAndWritesNothing()
    {
        const string Unusable =
            "{file}:{line}: the server '{name}' needs a host (a DNS name or IP address, without scheme or port) "
            + "and ports from 1 to 65535 that are not listed for that host already.";
        const string Cluster = "s1: {host: a}\n  s2: {host: b}\n  s3: {host: c}";
        await FoundAsync(Cluster);
        string good = File.ReadAllText(Federation);
        (string Old, string New, string Message)[] cases =
        [
            ("name: study", "", "{file}: there is no '{key}'. See `demofl kit issue --help` for an example."),
            ("analyst", "boss", "{file}:{line}: {key} needs {form}."),
            ("s3: {host: c}", "", "{file}:{line}: {key} needs {form}."),
            ("east", "../east", "{file}:{line}: '{name}' is listed twice or is no name. Each name is unique, and has {rule}."),
            ("east", "ada", "{file}:{line}: '{name}' is listed twice or is no name. Each name is unique, and has {rule}."),
            ("host: c", "host: 'c:1'", Unusable),
            ("host: c", "host: b", Unusable),
            (
                "people:",
                "candidates: [north, ada]\npeople:",
                "{file}:{line}: the candidate '{name}' is not a node. List it under sites or spares, or leave it out."
            ),
            ("host: c", "host: c, port: 65536", Unusable),
            ("east", "west", "There is no {kind} {file}. Put the file there, or correct the name."),
            (
                "east]\npeople:\n  ada",
                "ada]\npeople:\n  east",
                "{file} is the request of the {kind} '{name}', and the file lists the {kind} '{name}'. "
                    + "Correct the file, or ask for another request."
            ),
            (
                Cluster,
                "s4: {host: d}",
                "This change would replace every server at once, and lose their jobs. Replace one server at a time."
            ),
        ];
        await RequestAsync("server", "s4");
        foreach (var (old, text, message) in cases)
        {
            File.WriteAllText(Federation, good.Replace(old, text));
            await RefusesAsync(message, "kit", "issue", Federation, "--no-publish");
        }

        File.WriteAllText(Federation, good);
        File.WriteAllText(Folder["east.request"], File.ReadAllText(Folder["east.request"]).Replace("\"east\"", "\"../east\""));
        await RefusesAsync(Damaged, "kit", "issue", Federation);
        await RefusesAsync("'{name}' cannot name a participant. Use {rule}.", "kit", "request", "site", "../x", "--folder", Folder.Path);
    }

    [Fact]
    public async Task Install_AllowCode_EndsASitesUnitWithTheDropInForGood()
    {
        await FoundAsync();
        string[] install = ["kit", "install", Folder["kits", "north.kit"], "--folder", Folder["north"]];
        await RunAsync(install);
        Assert.Equal(
            Lab.Doctor.Verdict.Fail,
            Cli.Configuration.UnitCheck.Of("north", [new JobCode.CodeSettings()], Folder["north"])!.Verdict
        );

        var (_, output, _) = await ConsoleRun.InvokeAsync([.. install, "--allow-code"]);
        Assert.Contains("until node.yaml sets code-python", output, StringComparison.Ordinal);
        await RunAsync(install);

        Assert.Equal(
            Lab.Doctor.Verdict.Ok,
            Cli.Configuration.UnitCheck.Of("north", [new JobCode.CodeSettings()], Folder["north"])!.Verdict
        );
        Assert.Contains("SystemCallFilter=@mount sethostname", File.ReadAllLines(Folder["north", "demofl-north.service"]));
        string[] ofServer = ["kit", "install", Folder["kits", "s1.kit"], "--folder", Folder["s1"], "--allow-code"];
        await RefusesAsync("--allow-code is for a site, and this kit is for a {kind}. Leave it out.", ofServer);
    }

    [UnixFact]
    public async Task Install_FolderWithSpecialCharacters_IsQuotedInTheUnit()
    {
        await FoundAsync();
        Directory.Move(Folder["north"], Folder["a \"b\" 5%$"]);

        await RunAsync("kit", "install", Folder["kits", "north.kit"], "--folder", Folder["a \"b\" 5%$"]);

        string[] unit = File.ReadAllLines(Folder["a \"b\" 5%$", "demofl-north.service"]);
        string start = Assert.Single(unit, line => line.StartsWith("ExecStart=", StringComparison.Ordinal));
        Assert.EndsWith(
            $"""
            "node" "--config" "{Folder.Path}/a \"b\" 5%%$$/node.yaml"
            """,
            start,
            StringComparison.Ordinal
        );
        Assert.Contains("ProtectSystem=strict", unit);
    }

    [UnixFact]
    public async Task Doctor_FaultyKit_NamesEachCause()
    {
        using var other = FederationAuthority.CreateAuthority("other", TimeSpan.FromDays(2), DateTimeOffset.UtcNow);
        using var certificate = FederationAuthority.IssueServer(other, ["127.0.0.1"], TimeSpan.FromDays(1), DateTimeOffset.UtcNow);
        await using var impostor = new TlsStub(certificate);
        await FoundAsync($"s1: {{host: 127.0.0.1, port: {new Uri(impostor.Address).Port}}}");
        await InstallAsync("north");
        Assert.Equal(["data", "tls"], await FailuresAsync());

        Folder.Write("north/data.csv", "x,y\n1,a\n2,b\n");
        Assert.Equal(["tls"], await FailuresAsync());

        File.AppendAllText(Folder["north", "policy.yaml"], "max-epochs: many\n");
        File.Copy(Folder["east", "keys", "east.key"], Folder["north", "keys", "north.key"], overwrite: true);
        Assert.Equal(["roster", "policy", "tls"], await FailuresAsync());

        File.AppendAllText(Folder["north", "node.yaml"], "polcy: x\n");
        Assert.Equal(["config"], await FailuresAsync());

        async Task<string[]> FailuresAsync()
        {
            var (exitCode, output, _) = await ConsoleRun.InvokeAsync("doctor", "--config", Folder["north", "node.yaml"], "--json");
            Assert.Equal(ExitCode.Failed, exitCode);
            return
            [
                .. JsonNode.Parse(output)!["findings"]!.AsArray().Where(f => $"{f!["verdict"]}" == "fail").Select(f => $"{f!["name"]}"),
            ];
        }
    }

    [UnixFact]
    public async Task Doctor_PolicyOmitsAServerOfTheRoster_Warns()
    {
        using var other = FederationAuthority.CreateAuthority("other", TimeSpan.FromDays(2), DateTimeOffset.UtcNow);
        using var certificate = FederationAuthority.IssueServer(other, ["127.0.0.1"], TimeSpan.FromDays(1), DateTimeOffset.UtcNow);
        await using var stub = new TlsStub(certificate);
        await FoundAsync($"s1: {{host: 127.0.0.1, port: {new Uri(stub.Address).Port}}}");
        await InstallAsync("north");

        foreach (string accepted in (string[])["s2", "s1", "server"])
        {
            File.WriteAllText(Folder["north", "policy.yaml"], $"servers: [{accepted}]\n");
            var (_, output, _) = await ConsoleRun.InvokeAsync("doctor", "--config", Folder["north", "node.yaml"], "--json");
            Assert.Equal(accepted == "s2", output.Contains("add s1 to the key servers", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(59, "ok    clock     agrees")]
    [InlineData(-60, "warn  clock     60 s behind")]
    [InlineData(300, "fail  clock     300 s ahead")]
    public void Clock_Skew_WarnsThenFails(int seconds, string expected) =>
        Assert.StartsWith(
            expected,
            $"{Lab.Doctor.ServerChecks.Clock(new("https://a"), TimeSpan.FromSeconds(seconds))}",
            StringComparison.Ordinal
        );

    private async Task<JsonObject> FoundAsync(string servers = "s1: {host: localhost, port: 1}")
    {
        foreach (var (kind, name) in Everyone)
        {
            await RequestAsync(kind, name);
        }

        Folder.Write("federation.yaml", $"name: study\nservers:\n  {servers}\nsites: [north, east]\npeople:\n  ada: analyst\n");
        return await IssueAsync();
    }

    private async Task<JsonObject> RequestAsync(string kind, string name)
    {
        var facts = await RunAsync("kit", "request", kind, name, "--folder", Folder[name]);
        File.Copy(facts.Text("request"), Folder[$"{name}.request"], overwrite: true);
        return facts;
    }

    private Task<JsonObject> IssueAsync() => RunAsync("kit", "issue", Federation, "--no-publish");

    private Task<JsonObject> InstallAsync(string name) =>
        RunAsync("kit", "install", Folder["kits", $"{name}.kit"], "--folder", Folder[name]);
}
