using DemoFl.Identity;

namespace DemoFl.Cli.Tests.Keys;

public sealed class RosterAndTokenTests : FolderTests
{
    [Fact]
    public async Task RosterAndPeers_Made_AskForAComparison()
    {
        string[] names = ["alice", "bob", "carol"];
        await MakeNodesAsync(names);
        var peers = names.Select(name => $"{Folder[$"{name}.pub"]}=https://{name}.example:7070");

        Assert.Matches("confirm these ids", (await RunAsync("roster", "--out", Folder["roster.txt"], Folder["alice.pub"])).Output);
        Assert.Matches("confirm the digest", (await RunAsync(["peers", "--run", "a", "--out", Folder["peers.yaml"], .. peers])).Output);
    }

    [Fact]
    public async Task Roster_MadeThenExtended_KeepsOrderAndComments()
    {
        await MakeNodesAsync("alice", "bob", "carol");
        await RunAsync("roster", "--out", Folder["roster.txt"], Folder["alice.pub"], Folder["bob.pub"]);
        await File.AppendAllTextAsync(Folder["roster.txt"], "# agreed on 1 March, ids compared by phone");
        var facts = await KeysCommand.Create().FactsAsync("roster", "--out", Folder["roster.txt"], Folder["carol.pub"]);

        Assert.Equal(["alice", "bob", "carol"], Roster.Load(Folder["roster.txt"]).Entries.Select(entry => entry.Name));
        Assert.Contains("# agreed on 1 March", await File.ReadAllTextAsync(Folder["roster.txt"]), StringComparison.Ordinal);
        Assert.Equal(3, facts["entries"]!.AsArray().Count);
    }

    [Fact]
    public async Task Roster_NameOrKeyIsThereAlready_RefusesAndChangesNothing()
    {
        await MakeNodesAsync("alice", "bob");
        await RunAsync("roster", "--out", Folder["roster.txt"], Folder["alice.pub"]);
        var before = await File.ReadAllTextAsync(Folder["roster.txt"]);

        Folder.Write("again.pub",
            (await File.ReadAllTextAsync(Folder["alice.pub"])).Replace("alice", "alice2", StringComparison.Ordinal));
        foreach (var (duplicate, complaint) in new[] { ("alice.pub", "the name 'alice'"), ("again.pub", "as 'alice'") })
        {
            await RefusesAsync(
                ["roster", "--out", Folder["roster.txt"], Folder["bob.pub"], Folder[duplicate]],
                Folder[duplicate], Folder["roster.txt"], complaint, "unchanged");
        }

        Assert.Equal(before, await File.ReadAllTextAsync(Folder["roster.txt"]));
    }

    [Fact]
    public async Task Roster_PrivateKeyInPlaceOfTheLine_IsRefusedWithoutShowingIt()
    {
        await MakeNodesAsync("alice");
        var secret = (await File.ReadAllLinesAsync(Folder["alice.key"]))[1];
        var refusal = await Assert.ThrowsAsync<CliException>(
            () => RunAsync("roster", "--out", Folder["roster.txt"], Folder["alice.key"]));
        Assert.Contains(Folder["alice.key"], refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(secret, refusal.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(Folder["roster.txt"]));
    }

    [Fact]
    public async Task Token_Made_AdmitsOneNodeAndIsNowhereInTheFile()
    {
        var (first, hint) = await KeysCommand.Create().RunAsync("token", "--out", Folder["tokens.txt"]);
        var second = (await KeysCommand.Create().FactsAsync("token", "--out", Folder["tokens.txt"])).Text("token");

        var tokens = JoinTokens.Load(Folder["tokens.txt"]);
        byte[] node = new byte[IdentityPublicKey.IdSize];
        Assert.All([first.TrimEnd('\n'), second], token => Assert.False(tokens.Redeem(token, node, DateTimeOffset.UtcNow.AddDays(8))));
        Assert.All([first.TrimEnd('\n'), second], token => Assert.True(tokens.Redeem(token, node, DateTimeOffset.UtcNow)));
        Assert.False(tokens.Redeem("demofl-join-another", node, DateTimeOffset.UtcNow));
        Assert.DoesNotContain(first.Trim(), await File.ReadAllTextAsync(Folder["tokens.txt"]), StringComparison.Ordinal);
        Assert.DoesNotContain(first.Trim(), hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Token_IntoAnotherKindOfFile_RefusesAndChangesNothing()
    {
        await MakeNodesAsync("alice");
        var before = await File.ReadAllTextAsync(Folder["alice.pub"]);
        await RefusesAsync(["token", "--out", Folder["alice.pub"]], Folder["alice.pub"], "not a valid token file");
        Assert.Equal(before, await File.ReadAllTextAsync(Folder["alice.pub"]));
    }

    [Fact]
    public async Task Show_EachKindOfFile_SaysTheSameIdAndNothingSecret()
    {
        await RunAsync("ca", "--name", "North", "--out", Folder["ca"], "--days", "3");
        await RunAsync("node", "--name", "alice", "--out", Folder.Path, "--ca", Folder["ca"]);
        var key = await ShowAsync("alice.key");
        var certificate = await ShowAsync("alice.crt");
        var roster = await ShowAsync("alice.pub");

        Assert.Equal(("private key", "node certificate", "roster"), (key.Text("kind"), certificate.Text("kind"), roster.Text("kind")));
        Assert.Equal(key.Text("id"), certificate.Text("id"));
        Assert.Equal(key.Text("id"), roster["entries"]![0]!["id"]!.GetValue<string>());
        Assert.Equal($"alice-{key.Text("id")[..8]}", key.Text("shortId"));
        Assert.Equal(("alice", "North", "valid for 2 more days"),
            (certificate.Text("subject"), certificate.Text("issuer"), certificate.Text("validity")));
        Assert.Equal("authority certificate", (await ShowAsync("ca/ca.crt")).Text("kind"));

        var (text, _) = await KeysCommand.Create().RunAsync("show", Folder["alice.key"]);
        foreach (var line in (await File.ReadAllLinesAsync(Folder["alice.key"]))[1..3])
            Assert.DoesNotContain(line, text, StringComparison.Ordinal);
    }

    /// <summary>Whether the authority in between lies in the file is what an operator wants to know.</summary>
    [Fact]
    public async Task Show_FileOfSeveralCertificates_NamesTheOthers()
    {
        using var chain = new IssuedChain();
        using var server = chain.Server();
        Folder.Write("tls.crt", IssuedChain.Pem(server, chain.Middle, chain.Root));
        var facts = await ShowAsync("tls.crt");
        Assert.Equal(("server", "Middle", "Middle, Root"), (facts.Text("subject"), facts.Text("issuer"), facts.Text("besides")));
    }

    [Fact]
    public async Task Show_ExpiredCertificate_SaysSo()
    {
        using var authority = FederationAuthority.CreateAuthority(
            "old", TimeSpan.FromDays(1), new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero));
        PemFiles.SaveCertificate(Folder["old.crt"], authority);
        var facts = await ShowAsync("old.crt");
        Assert.Equal(("expired", "2020-01-02T00:00:00Z"), (facts.Text("validity"), facts.Text("notAfter")));
    }

    [Fact]
    public async Task Show_ExpiredAuthority_IssuesNothingAndSaysWhatToDo()
    {
        using var authority = FederationAuthority.CreateAuthority(
            "old", TimeSpan.FromDays(1), new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero));
        PemFiles.SaveCertificate(Folder["ca.crt"], authority);
        PemFiles.SavePrivateKey(Folder["ca.key"], authority);
        await RefusesAsync(["node", "--name", "alice", "--out", Folder["keys"], "--ca", Folder.Path], "2020-01-02", "demofl keys ca");
    }

    [Fact]
    public async Task Show_NeitherKeyNorRoster_NamesFileAndLine()
    {
        await RefusesAsync(["show", Folder["none.key"]], Folder["none.key"], "does not exist");
        await RefusesAsync(["show", Folder.Write("notes.txt", "hello\n")], Folder["notes.txt"], "Line 1");
    }

    private async Task MakeNodesAsync(params string[] names)
    {
        foreach (var name in names) await RunAsync("node", "--name", name, "--out", Folder.Path);
    }

    private Task<System.Text.Json.Nodes.JsonObject> ShowAsync(string file) => KeysCommand.Create().FactsAsync("show", Folder[file]);

    private static Task<(string Output, string Error)> RunAsync(params string[] args) => KeysCommand.Create().RunAsync(args);

    private static Task RefusesAsync(string[] args, params string[] words) =>
        KeysCommand.Create().RefusesAsync(args, ExitCode.Usage, words);
}
