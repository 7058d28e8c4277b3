using DemoFl.Identity;

namespace DemoFl.Cli.Tests.Keys;

public sealed class PeersTests : FolderTests
{
    [Fact]
    public async Task Peers_OfPublicLines_MakesTheFileThatAllHave()
    {
        var facts = await KeysCommand.Create().FactsAsync(["peers", "--run", "spring", "--out", Folder["new", "peers.yaml"], .. await MakeAsync("a", "b", "c")]);

        var list = PeersFile.Read(Folder["new", "peers.yaml"]);
        Assert.Equal(("spring", "a b c"), (list.Run, string.Join(' ', list.Members.Select(m => m.Name))));
        Assert.Equal("https://b.example:7070/", list.Members[1].Address.AbsoluteUri);
        using var key = IdentityKey.Load(Folder["b.key"]);
        Assert.Equal(key.PublicKey.ToArray(), list.Members[1].PublicKey.ToArray());
        Assert.Equal($"{list.Digest}", facts.Text("digest"));
        Assert.Equal(Convert.ToHexStringLower(key.Id.Span), facts["institutions"]![1]!["id"]!.GetValue<string>());
    }

    [Fact]
    public async Task Peers_OfServers_TakesTheLinesThatRostersHave()
    {
        string[] peers = await MakeAsync("a", "b", "c");
        foreach (string file in new[] { "a.pub", "b.pub", "c.pub" })
        {
            Roster.Empty.With(Roster.Load(Folder[file]).Entries[0] with { IsServer = true }).Save(Folder[file]);
        }

        await KeysCommand.Create().RunAsync(["peers", "--run", "spring", "--out", Folder["servers.yaml"], .. peers]);
        Assert.Equal(["a", "b", "c"], PeersFile.Read(Folder["servers.yaml"]).Members.Select(m => m.Name));
    }

    [Fact]
    public async Task Show_PeersFile_SaysTheDigestToCompare()
    {
        string[] peers = await MakeAsync("a", "b", "c");
        var (made, _) = await KeysCommand.Create().RunAsync(["peers", "--run", "spring", "--out", Folder["peers.yaml"], .. peers]);
        var (shown, _) = await KeysCommand.Create().RunAsync("show", Folder["peers.yaml"]);
        Assert.Equal(made, shown);
        Assert.Contains($"{PeersFile.Read(Folder["peers.yaml"]).Digest}", shown, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Peers_FileIsThere_IsNotOverwritten()
    {
        Folder.Write("peers.yaml", "mine\n");
        await RefusesAsync(
            ["peers", "--run", "spring", "--out", Folder["peers.yaml"], .. await MakeAsync("a", "b", "c")],
            Folder["peers.yaml"], "not overwritten", "--out");
        Assert.Equal("mine\n", await File.ReadAllTextAsync(Folder["peers.yaml"]));
    }

    [Fact]
    public async Task Peers_WrongInput_SaysAllOfItAndWritesNothing()
    {
        string[] peers = await MakeAsync("a", "b");
        var refusal = await Assert.ThrowsAsync<CliException>(() => KeysCommand.Create().RunAsync(
            ["peers", "--run", "Spring", "--out", Folder["peers.yaml"], peers[0], peers[1].Replace("https", "http", StringComparison.Ordinal)]));
        Assert.Equal(
            [
                $"run is 'Spring'; allowed: {NodeName.Rule}.", "2 institutions are listed; allowed are 3 to 31.",
                "b has the address http://b.example:7070; write it as https://HOST:PORT.",
            ], refusal.Message.Split('\n'));
        Assert.False(File.Exists(Folder["peers.yaml"]));
    }

    [Fact]
    public async Task Peers_NoPublicLineOrNoAddress_NamesTheArgument()
    {
        string[] peers = await MakeAsync("a");
        string[] line = ["peers", "--run", "spring", "--out", Folder["peers.yaml"]];
        await RefusesAsync([.. line, Folder["a.pub"]], $"'{Folder["a.pub"]}'", "clinic-a.pub=https://");
        await RefusesAsync([.. line, $"{Folder["a.pub"]}=a.example"], $"'{Folder["a.pub"]}=a.example'", "clinic-a.pub=https://");
        await RefusesAsync([.. line, peers[0].Replace("a.pub", "a.key", StringComparison.Ordinal)], Folder["a.key"]);
    }

    private static Task RefusesAsync(string[] args, params string[] words) => KeysCommand.Create().RefusesAsync(args, ExitCode.Usage, words);

    /// <summary>Makes keys, and the arguments that name them.</summary>
    private async Task<string[]> MakeAsync(params string[] names)
    {
        foreach (var name in names) await KeysCommand.Create().RunAsync("node", "--name", name, "--out", Folder.Path);
        return [.. names.Select(name => $"{Folder[$"{name}.pub"]}=https://{name}.example:7070")];
    }
}
