using DemoFl.Identity;

namespace DemoFl.Cli.Tests.Keys;

public sealed class KeysTests : FolderTests
{
    private static readonly TimeSpan OneDay = TimeSpan.FromDays(1), ClockSkew = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task Authority_New_IssuesNodesThatTheFederationTrusts()
    {
        await RunAsync("ca", "--name", "Hospitals North", "--out", Folder["ca"], "--days", "30");
        var facts = await KeysCommand.Create().FactsAsync(
            "node", "--name", "alice", "--out", Folder["keys"], "--ca", Folder["ca"], "--days", "10");

        using var authority = PemFiles.LoadCertificate(Folder["ca", "ca.crt"]);
        using var certificate = PemFiles.LoadCertificate(facts.Text("certificate"));
        using var key = IdentityKey.Load(Folder["keys", "alice.key"]);
        var claim = new IdentityClaim("alice", key.PublicKey, certificate.RawData);
        Assert.IsType<TrustDecision.Trusted>(new FederationTrust([authority]).Judge(claim, DateTimeOffset.UtcNow));
        Assert.Equal((10 * OneDay) + ClockSkew, certificate.NotAfter - certificate.NotBefore);
        Assert.Equal(Convert.ToHexStringLower(key.Id.Span), facts.Text("id"));
    }

    [Fact]
    public async Task Authority_Twice_RefusesAndKeepsTheFirst()
    {
        await RunAsync("ca", "--name", "first", "--out", Folder["ca"]);
        var before = await File.ReadAllTextAsync(Folder["ca", "ca.key"]);
        await RefusesAsync(["ca", "--name", "second", "--out", Folder["ca"]], Folder["ca", "ca.key"], "not overwritten", "--out");
        Assert.Equal(before, await File.ReadAllTextAsync(Folder["ca", "ca.key"]));

        // The key may be in a safe: the certificate alone is worth as much.
        File.Delete(Folder["ca", "ca.key"]);
        await RefusesAsync(["ca", "--name", "second", "--out", Folder["ca"]], Folder["ca", "ca.crt"], "not overwritten");
        Assert.Equal(["ca/ca.crt"], Folder.Files);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("7301")]
    public async Task Authority_DaysOutOfRange_NamesTheRange(string days) =>
        await RefusesAsync(["ca", "--name", "n", "--out", Folder["ca"], "--days", days], $"--days is {days}", "1 to 7300");

    [Fact]
    public async Task Node_New_WritesAKeyAndItsRosterLine()
    {
        await RunAsync("node", "--name", "alice", "--out", Folder["keys"]);
        using var key = IdentityKey.Load(Folder["keys", "alice.key"]);
        Assert.Equal(new RosterEntry("alice", key.PublicKey), Assert.Single(Roster.Load(Folder["keys", "alice.pub"]).Entries));
        Assert.Equal(["keys/alice.key", "keys/alice.pub"], Folder.Files);
    }

    [UnixFact]
    public async Task Keys_OnUnix_AreForTheirOwnerOnly()
    {
        await RunAsync("ca", "--name", "n", "--out", Folder.Path);
        await RunAsync("server", "--host", "localhost", "--out", Folder.Path, "--ca", Folder.Path);
        await RunAsync("token", "--out", Folder["tokens.key"]);
        Assert.All(
            Directory.GetFiles(Folder.Path, "*.key"),
            path => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, ModeOf(path)));
    }

    [Fact]
    public async Task Node_KeyIsThere_IsRefusedOrWithAnAuthorityCertified()
    {
        await RunAsync("node", "--name", "alice", "--out", Folder.Path);
        var before = await File.ReadAllTextAsync(Folder["alice.key"]);
        await RefusesAsync(
            ["node", "--name", "alice", "--out", Folder.Path], Folder["alice.key"], "not overwritten", "--ca DIR", "--name");

        await RunAsync("ca", "--name", "n", "--out", Folder["ca"]);
        await RunAsync("node", "--name", "alice", "--out", Folder.Path, "--ca", Folder["ca"]);
        Assert.Equal(before, await File.ReadAllTextAsync(Folder["alice.key"]));
        Assert.True(File.Exists(Folder["alice.crt"]));
    }

    [Fact]
    public async Task Node_PublicLineOnly_IsCertifiedWithoutThePrivateKey()
    {
        await RunAsync("node", "--name", "bob", "--out", Folder["bob"]);
        await RunAsync("ca", "--name", "n", "--out", Folder["ca"]);
        await RunAsync("node", "--public", Folder["bob", "bob.pub"], "--ca", Folder["ca"], "--out", Folder["issued"]);

        using var certificate = PemFiles.LoadCertificate(Folder["issued", "bob.crt"]);
        using var key = IdentityKey.Load(Folder["bob", "bob.key"]);
        Assert.Equal(key.PublicKey.ToArray(), certificate.PublicKey.ExportSubjectPublicKeyInfo());
        Assert.Equal(["issued/bob.crt"], Folder.Files.Where(file => file.StartsWith("issued", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("Alice")]
    [InlineData("../alice")]
    public async Task Node_NameAgainstTheRule_SaysTheRule(string name)
    {
        await RefusesAsync(["node", "--name", name, "--out", Folder["keys"]], $"'{name}'", NodeName.Rule);
        Assert.Empty(Folder.Files);
    }

    [Fact]
    public async Task Node_NoAuthorityInTheFolder_NamesTheFileAndTheCommand()
    {
        await RefusesAsync(
            ["node", "--name", "alice", "--out", Folder["keys"], "--ca", Folder["none"]], Folder["none", "ca.crt"], "demofl keys ca");
        Assert.Empty(Folder.Files);
    }

    [Fact]
    public async Task Node_LongerThanItsAuthority_SaysHowManyDaysThereAre()
    {
        await RunAsync("ca", "--name", "n", "--out", Folder["ca"], "--days", "10");
        await RefusesAsync(
            ["node", "--name", "alice", "--out", Folder["keys"], "--ca", Folder["ca"], "--days", "11"], "--days 11",
            "Give --days 9 or fewer");
        Assert.False(File.Exists(Folder["keys", "alice.key"]));

        // By default as long as the authority allows.
        await RunAsync("node", "--name", "alice", "--out", Folder["keys"], "--ca", Folder["ca"]);
    }

    [Theory]
    [InlineData("--name", "a", "--days", "3")]
    [InlineData("--public", "a.pub")]
    [InlineData("--ca", "x")]
    [InlineData("--name", "a", "--public", "a.pub", "--ca", "x")]
    public async Task Node_OptionsThatDoNotGoTogether_AreRefusedNotIgnored(params string[] options)
    {
        await RefusesAsync(["node", "--out", Folder["keys"], .. options], "Give --");
        Assert.Empty(Folder.Files);
    }

    [Fact]
    public async Task Server_New_GetsATlsCertificateForItsHostsAndAnIdentity()
    {
        await RunAsync("ca", "--name", "n", "--out", Folder["ca"]);
        await RunAsync("server", "--host", "fl.example.org", "192.0.2.7", "--out", Folder["server"], "--ca", Folder["ca"]);

        using var authority = PemFiles.LoadCertificate(Folder["ca", "ca.crt"]);
        using var tls = PemFiles.LoadCertificateWithKey(Folder["server", "server-tls.crt"], Folder["server", "server-tls.key"]);
        var trust = new ServerTrust([authority]);
        foreach (var host in new[] { "fl.example.org", "192.0.2.7" })
            Assert.IsType<TrustDecision.Trusted>(trust.Judge(tls, [], host, DateTimeOffset.UtcNow));
        Assert.IsType<TrustDecision.Refused>(trust.Judge(tls, [], "other.example.org", DateTimeOffset.UtcNow));

        using var key = IdentityKey.Load(Folder["server", "server.key"]);
        Assert.Equal(new RosterEntry("server", key.PublicKey, IsServer: true),
            Assert.Single(Roster.Load(Folder["server", "server.pub"]).Entries));
    }

    [Fact]
    public async Task Server_Renewed_KeepsItsIdentityAndAsksForTheOldKeyToBeMoved()
    {
        await RunAsync("ca", "--name", "n", "--out", Folder["ca"]);
        string[] args = ["server", "--host", "localhost", "--out", Folder["server"], "--ca", Folder["ca"]];
        await RunAsync(args);
        var identity = await File.ReadAllTextAsync(Folder["server", "server.key"]);
        await RefusesAsync(args, Folder["server", "server-tls.key"], "not overwritten", "move this key away");

        File.Move(Folder["server", "server-tls.key"], Folder["server", "old.key"]);
        await RunAsync(args);
        Assert.Equal(identity, await File.ReadAllTextAsync(Folder["server", "server.key"]));
        Assert.NotEqual(
            await File.ReadAllTextAsync(Folder["server", "old.key"]), await File.ReadAllTextAsync(Folder["server", "server-tls.key"]));
    }

    [Fact]
    public async Task Server_HostIsAnAddress_SaysWhichAndWritesNothing()
    {
        await RefusesAsync(
            ["server", "--host", "https://fl.example.org", "--out", Folder["server"], "--ca", Folder["ca"]], "'https://fl.example.org'",
            "without scheme");
        Assert.Empty(Folder.Files);
    }

    private static UnixFileMode ModeOf(string path) => OperatingSystem.IsWindows() ? UnixFileMode.None : File.GetUnixFileMode(path);

    private static Task<(string Output, string Error)> RunAsync(params string[] args) => KeysCommand.Create().RunAsync(args);

    private static Task RefusesAsync(string[] args, params string[] words) =>
        KeysCommand.Create().RefusesAsync(args, ExitCode.Usage, words);
}
