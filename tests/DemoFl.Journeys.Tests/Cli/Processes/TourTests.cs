namespace DemoFl.Cli.Tests.Processes;

/// <summary>A federation set up by hand, as its members would: keys, certificates, a roster, tokens, TLS.</summary>
[Slow]
public sealed class TourTests : FolderTests
{
    private static readonly string[] Members = ["alice", "bob", "carol"];

    /// <summary>With node certificates. The federation tutorial's test trains with a roster.</summary>
    [Fact]
    public async Task Federation_SetUpByHand_TrainsOverTls()
    {
        var tokens = await PrepareAsync();
        string[] trusting = ["--federation-key", Folder["ca", "ca.crt"]];
        using var server = StartServer(trusting);
        string address = (await server.EventAsync("listening")).Text("address");
        Assert.StartsWith("https://127.0.0.1:", address, StringComparison.Ordinal);

        var nodes = Members.Select((name, i) => Node(address, name, "ca", tokens[i], ["--parts", "3", "--index", $"{i}", .. trusting])).ToArray();
        try
        {
            foreach (var node in nodes)
            {
                await node.EndAsync().SucceededAsync();
                Assert.Equal([1, 2, 3], node.Events("roundEnded").Where(e => e["aborted"] is null).Select(e => (int)e.Number("round")));
            }
        }
        finally
        {
            Array.ForEach(nodes, n => n.Dispose());
        }

        var ended = await server.EndAsync();
        Assert.True(ended.ExitCode == ExitCode.Success, ended.Error);
        Assert.Equal(3, server.Events("round").Length);
    }

    [Fact]
    public async Task Federation_WhoDoesNotBelong_IsRefusedInOneLine()
    {
        var tokens = await PrepareAsync();
        await KeysAsync("ca --name Other --out", Folder["other"]);
        await KeysAsync("node --name mallory --out", Folder["keys"]);
        string[] trusting = ["--roster", Folder["roster.txt"]];
        using var server = StartServer(trusting);
        string address = (await server.EventAsync("listening")).Text("address");

        await RefusedAsync(Node(address, "alice", "other", tokens[0], trusting), "No trusted TLS connection", "--tls-ca");
        await RefusedAsync(Node(address, "mallory", "ca", tokens[0], trusting), "Not admitted", "mallory");
        await RefusedAsync(Node(address, "alice", "ca", "demofl-join-nothing", trusting), "join token", "--token");
        await RefusedAsync(Node(address.Replace("https", "http", StringComparison.Ordinal), "alice", "ca", tokens[0], trusting), "use https://");

        var known = await Demofl.RunAsync("status --tls-ca", Folder["ca", "ca.crt"], "--server", address);
        Assert.True(known.ExitCode == ExitCode.Success, known.Error);
        Assert.Contains("Gathering", known.Output, StringComparison.Ordinal);
        var unknown = await Demofl.RunAsync("status --tls-ca", Folder["other", "ca.crt"], "--server", address);
        Assert.Equal(ExitCode.Refused, unknown.ExitCode);
        Assert.Contains("--tls-ca", unknown.Error, StringComparison.Ordinal);
    }

    private static async Task KeysAsync(string line, params string[] more)
    {
        var words = (string[])[.. line.Split(' '), .. more];
        await Commands.KeysCommand.Create().RunAsync(words);
    }

    private static async Task RefusedAsync(RunningProgram node, params string[] words)
    {
        using (node)
        {
            var (exitCode, output, error) = await node.EndAsync();
            Assert.True(exitCode == ExitCode.Refused, $"{exitCode}: {error}");
            Assert.Empty(output);
            Assert.Equal(1, error.Count(c => c == '\n'));
            Assert.All(words, word => Assert.Contains(word, error, StringComparison.Ordinal));
        }
    }

    /// <summary>Authority, server, members and roster; gives each member's token.</summary>
    private async Task<string[]> PrepareAsync()
    {
        await KeysAsync("ca --name Hospitals --out", Folder["ca"]);
        await KeysAsync("server --host 127.0.0.1 --out", Folder["server"], "--ca", Folder["ca"]);
        var tokens = new List<string>();
        foreach (string member in Members)
        {
            await KeysAsync($"node --name {member} --out", Folder["keys"], "--ca", Folder["ca"]);
            var (token, _) = await Commands.KeysCommand.Create().RunAsync("token", "--out", Folder["tokens.txt"]);
            tokens.Add(token.Trim());
        }

        await KeysAsync("roster --out", [Folder["roster.txt"], Folder["server", "server.pub"], .. Members.Select(m => Folder["keys", $"{m}.pub"])]);
        return [.. tokens];
    }

    private RunningProgram StartServer(string[] trust) => Demofl.Start(
        "server --json --port 0",
        [
            "--folder", Folder["run"], "--key", Folder["server", "server.key"], "--tls-cert", Folder["server", "server-tls.crt"], "--tls-key",
            Folder["server", "server-tls.key"], "--tokens", Folder["tokens.txt"], .. trust, .. Small.Job(),
        ]);

    private RunningProgram Node(string address, string name, string authority, string token, string[] more) => Demofl.Start(
        "node --json",
        [
            "--server", address, "--name", name, "--keys", Folder["keys"], "--tls-ca", Folder[authority, "ca.crt"], "--token", token, "--data", Small.Data,
            .. more,
        ]);
}
