using System.Security.Cryptography.X509Certificates;
using DemoFl.Cli.Tests;
using DemoFl.Diagnostics;
using DemoFl.Hosting.Kits;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Sites;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Hosting.Tests.Kits;

public sealed partial class KitTests
{
    private static DateTimeOffset Now => DateTimeOffset.UtcNow;

    [Theory]
    [InlineData("s1", "north")]
    [InlineData("north", "s1")]
    public async Task Issue_InTheAuthoritysLastYear_RenewsItForAnyOrderOfInstallation(string first, string second)
    {
        await FoundLongAgoAsync(daysLeft: 100);
        string before = File.ReadAllText(Folder["organiser", "ca.crt"]);
        Assert.Contains("will renew it", await WarningsOfIssueAsync("--dry-run"), StringComparison.Ordinal);
        Assert.Equal(before, File.ReadAllText(Folder["organiser", "ca.crt"]));

        Assert.Contains("Send everyone their new kit", await WarningsOfIssueAsync(), StringComparison.Ordinal);
        Assert.Empty(await WarningsOfIssueAsync());

        await InstallAsync(first);
        Assert.True(NorthTrustsTheServer(inDays: 1));
        Assert.False(NorthTrustsTheServer(inDays: 101));
        await InstallAsync(second);
        Assert.True(NorthTrustsTheServer(inDays: 364));
        Assert.Equal(1, Roster.Version);
    }

    [Fact]
    public async Task Issue_AfterTheAuthorityHasExpired_RenewsIt()
    {
        await FoundLongAgoAsync(daysLeft: -5);
        var (_, _, warning) = await ConsoleRun.InvokeAsync("kit", "install", Folder["kits", "north.kit"], "--folder", Folder["north"]);
        Assert.Contains("the CA certificate at north expired", warning, StringComparison.Ordinal);

        await IssueAsync();
        await InstallAsync("north");
        await InstallAsync("s1");

        Assert.True(NorthTrustsTheServer(inDays: 364));
    }

    [Fact]
    public async Task Install_NewRosterFromAFolderBeforeTheRenewal_KeepsTheRenewedAuthority()
    {
        await FoundLongAgoAsync(daysLeft: 400);
        string earlier = File.ReadAllText(Folder["organiser", "ca.crt"]);
        Assert.Empty(await WarningsOfIssueAsync());
        await WarningsOfIssueAsync("--renew-ca");
        await InstallAsync("north");

        File.WriteAllText(Folder["organiser", "ca.crt"], earlier);
        File.WriteAllText(Federation, File.ReadAllText(Federation).Replace(", east", ""));
        await IssueAsync();

        Assert.Equal(2, (await InstallAsync("north")).Number("version"));
        Assert.True(PemFiles.LoadCertificate(Folder["north", "ca.crt"]).NotAfter > Now.AddDays(1800));
    }

    [Fact]
    public async Task StatusAndDoctors_BeforeAnExpiry_WarnUntilTheNewKitsAreInstalled()
    {
        int port = ReservedPorts.ForRestarts();
        await FoundLongAgoAsync(daysLeft: 10, port);
        using var key = IdentityKey.Load(Folder["s1", "keys", "s1.key"]);
        var files = new Relay.Tls.CertificateFiles(Folder["s1", "s1-tls.crt"], Folder["s1", "keys", "s1-tls.key"]);
        var settings = new Relay.ServerSettings
        {
            Key = key,
            Trust = new RosterTrust(new RosterStore(Roster)),
            Folder = Directory.CreateDirectory(Folder["run"]).FullName,
            Port = port,
            Chain = files.LoadChain(),
            CertificateFiles = files,
            AdminToken = AdminToken.LoadOrCreate(Folder["admin.token"]),
        };
        await using var server = await Relay.Jobs.JobServer.StartAsync(settings, new JobDesk(), _ => { });
        using var stop = new CancellationTokenSource(Timeouts.Hang);
        using var owner = new DataOwner(null, Folder["north", "keys"], Folder["north", "keys"]);
        var data = new DataSettings(new Dictionary<string, string>(), new DataPartition(), 1);
        data = data.WithNamed([$"trial={Folder.Write("north/data.csv", "x,y\n1,a\n2,b\n")}"], []);
        var host = new NodeHost([], "north", owner, data, new RosterTrust(new RosterStore(Roster)), new NodeLines(TextWriter.Null))
        {
            Stays = true,
            TlsAuthority = ServerTrust.Follow(Folder["north", "ca.crt"], _ => { }),
            Messages = TextWriter.Null,
        };
        var sink = new DiagnosticSink(_ => { });
        DiagnosticSink.Current = sink;
        var node = host.RunAsync(NullLoggerFactory.Instance, stop.Token);
        string[] doctors = [$"--config={Folder["s1", "server.yaml"]}", $"--config={Folder["north", "node.yaml"]}", "--profile=ada@study"];

        await UntilWarnedOfAsync("the TLS certificate of the server", "the CA certificate at north", "the CA certificate at this machine");
        Assert.Contains((ServerCodes.CertificateExpires.Name, "the CA certificate at this machine"), sink.All.Select(one => one.Key));
        foreach (string doctor in doctors)
        {
            string findings = (await ConsoleRun.InvokeAsync("doctor", doctor)).Output;
            Assert.Matches($"warn +tls +the TLS certificate of 127.0.0.1:{port} expires", findings);
            Assert.Matches("warn +tls +the CA certificate at this machine expires", findings);
        }

        var (strict, _, _) = await ConsoleRun.InvokeAsync("doctor", doctors[1], "--fail-on-warning");
        var (lenient, rest, _) = await ConsoleRun.InvokeAsync("doctor", doctors[1], "--fail-on-warning", "--ignore-warning=doctor-finding");
        Assert.Equal((6, 0), (strict, lenient));
        Assert.DoesNotMatch("warn +tls", rest);

        await IssueAsync();
        await InstallAsync("s1");
        await InstallAsync("ada");
        await InstallAsync("north");
        await UntilWarnedOfAsync();
        Assert.DoesNotMatch("(warn|fail) +tls", (await ConsoleRun.InvokeAsync("doctor", doctors[1])).Output);
        await stop.CancelAsync();
        await Task.WhenAny(node);

        async Task UntilWarnedOfAsync(params string[] subjects)
        {
            while (!(await RunAsync("status"))["warnings"]!.AsArray().Select(w => $"{w}".Split(" expires")[0]).SequenceEqual(subjects))
            {
                await Task.Delay(200, stop.Token);
            }
        }
    }

    [Fact]
    public async Task KeysNode_UnderAnAuthorityThatEndsSoon_SaysThatTheCertificateIsShorter()
    {
        await RunAsync("keys", "ca", "--name", "n", "--out", Folder["ca"], "--days", "100");
        string[] line = ["keys", "node", "--name", "alice", "--out", Folder["keys"], "--ca", Folder["ca"]];

        Assert.Contains("lasts 99 days instead of 365", (await ConsoleRun.InvokeAsync(line)).Error, StringComparison.Ordinal);
        Assert.Empty((await ConsoleRun.InvokeAsync([.. line, "--days", "10"])).Error);
    }

    [Fact]
    public async Task KeysNode_OnlyWithACertificate_SaysWhatRevokesIt()
    {
        const string Notice = "Only a signed roster can revoke it";
        await RunAsync("keys", "ca", "--name", "n", "--out", Folder["ca"]);
        string[] line = ["keys", "node", "--name", "alice", "--out", Folder["keys"]];

        Assert.DoesNotContain(Notice, (await ConsoleRun.InvokeAsync(line)).Output, StringComparison.Ordinal);
        Assert.Contains(Notice, (await ConsoleRun.InvokeAsync([.. line, "--ca", Folder["ca"]])).Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Reminder_OfAnAuthority_BeginsAYearAheadAndBecomesDaily()
    {
        var clock = new FakeTimeProvider();
        var expiry = CertificateExpiry.OfAuthority("here", clock.GetUtcNow().AddDays(400));
        var daysLeft = new List<int>();
        DiagnosticSink.Current = new DiagnosticSink(_ => daysLeft.Add((expiry.End - clock.GetUtcNow()).Days));
        using var timer = new ExpiryReminder(() => [expiry], clock).Start();

        for (int day = 0; day < 388; day++)
        {
            clock.Advance(TimeSpan.FromDays(1));
        }

        Assert.Equal([365, 335, 305, 275, 245, 215, 185, 155, 125, 95, 65, 35, 14, 13, 12], daysLeft);
    }

    /// <summary>Installs kits whose CA and server certificate both end in so many days.</summary>
    private async Task FoundLongAgoAsync(int daysLeft, int port = 1)
    {
        await FoundAsync($"s1: {{host: 127.0.0.1, port: {port}}}");
        var founded = Now.AddDays(daysLeft - 1825);
        using X509Certificate2 authority = FederationAuthority.CreateAuthority("study", TimeSpan.FromDays(1825), founded);
        File.Delete(Folder["organiser", "ca.key"]);
        PemFiles.SavePrivateKey(Folder["organiser", "ca.key"], authority);
        PemFiles.SaveCertificate(Folder["organiser", "ca.crt"], authority);
        new Organiser(Federation).Issue(authority, authority.NotAfter - founded, founded);
        await InstallAsync("s1");
        await InstallAsync("north");
        await InstallAsync("ada");
    }

    private async Task<string> WarningsOfIssueAsync(params string[] options) =>
        (await ConsoleRun.InvokeAsync(["kit", "issue", Federation, "--no-publish", .. options])).Error;

    private bool NorthTrustsTheServer(int inDays)
    {
        using var shown = PemFiles.LoadCertificate(Folder["s1", "s1-tls.crt"]);
        var trust = new ServerTrust(PemFiles.LoadCertificates(Folder["north", "ca.crt"]));
        return trust.Judge(shown, [], "127.0.0.1", Now.AddDays(inDays)) is TrustDecision.Trusted;
    }
}
