using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>A server that lets in only clients of its authority, and whose own certificate is replaced while it trains.</summary>
[Slow]
public sealed class MutualTlsTests : FolderTests
{
    private const string PyTorchParty = """
        import torch
        import demofl
        import models
        from demofl.pytorch import PyTorchTrainer

        data = torch.utils.data.TensorDataset(torch.rand(120, 1, 28, 28), torch.randint(0, 10, (120,)))
        trainer = PyTorchTrainer(models.mlp(784, [16], 10), data, torch.nn.functional.cross_entropy)
        """;

    private static readonly string[] Members = ["alice", "bob", "carol"];

    [Fact]
    public Task Run_CertificateReplacedInTheMiddle_LosesNoRoundAndLetsNoStrangerIn() =>
        RunAsync((name, i) => ["--data", Small.Data, "--parts", "3", "--index", $"{i}"]);

    /// <summary>The same with a member whose model is PyTorch's.</summary>
    [PythonFact("grpc", "google.protobuf", "torch")]
    public async Task Run_WithAPyTorchParty_LosesNoRoundAndLetsNoStrangerIn()
    {
        Folder.Write("party.py", PyTorchParty);
        using var trainer = Interpreter.Start("-m", "demofl", Folder["party.py"], "--listen", $"unix:{Folder["trainer"]}");
        await trainer.LineAsync(l => l.StartsWith("trainer ready", StringComparison.Ordinal));
        await RunAsync((name, i) => name == "alice" ? ["--trainer", $"unix:{Folder["trainer"]}"] : ["--data", Small.Data, "--parts", "3", "--index", $"{i}"]);
    }

    private static async Task KeysAsync(string line, params string[] more)
    {
        string[] words = [.. line.Split(' '), .. more];
        await Commands.KeysCommand.Create().RunAsync(words);
    }

    /// <param name="data">What the node of a member and its number trains with.</param>
    private async Task RunAsync(Func<string, int, string[]> data)
    {
        await KeysAsync("ca --name Hospitals --out", Folder["ca"]);
        await KeysAsync("ca --name Others --out", Folder["others"]);
        await KeysAsync("server --host 127.0.0.1 --out", Folder["server"], "--ca", Folder["ca"]);
        foreach (string member in Members)
        {
            await KeysAsync($"node --name {member} --out", Folder["keys"], "--ca", Folder["ca"]);
        }

        await KeysAsync("node --name mallory --out", Folder["keys"], "--ca", Folder["others"]);
        using var server = Demofl.Start(
            "server --json --port 0",
            [
                "--folder", Folder["run"], "--tls-cert", Folder["server", "server-tls.crt"], "--tls-key", Folder["server", "server-tls.key"],
                "--tls-client-ca", Folder["ca", "ca.crt"], "--federation-key", Folder["ca", "ca.crt"], .. Small.Job("rounds=100000"),
            ]);
        string address = (await server.EventAsync("listening")).Text("address");
        var nodes = Members.Select((name, i) => Node(address, name, data(name, i))).ToArray();
        try
        {
            await server.EventAsync("round", r => r.Number("round") >= 2);
            Assert.Equal("Hospitals", await IssuerShownAsync(new Uri(address)));
            await RefusedAsync(address);

            // The new one is of another authority: whoever knows only the old one can stay, and not come back.
            await KeysAsync("server --host 127.0.0.1 --out", Folder["renewed"], "--ca", Folder["others"]);
            File.Move(Folder["renewed", "server-tls.key"], Folder["server", "server-tls.key"], overwrite: true);
            File.Move(Folder["renewed", "server-tls.crt"], Folder["server", "server-tls.crt"], overwrite: true);
            await server.EventAsync("certificateRenewed");
            int last = (int)server.Events("round")[^1].Number("round");
            Assert.Equal("Others", await IssuerShownAsync(new Uri(address)));

            await server.EventAsync("round", r => r.Number("round") >= last + 3);
            var rounds = server.Events("round");
            Assert.Equal(Enumerable.Range(1, rounds.Length), rounds.Select(r => (int)r.Number("round")));
            Assert.All(rounds, r => Assert.Equal(3, r.Number("intersection")));
            Assert.Empty(server.Events("leaderLost"));
            Assert.Empty(server.Events("aborted"));
        }
        finally
        {
            Array.ForEach(nodes, n => n.Dispose());
        }
    }

    private async Task RefusedAsync(string address)
    {
        using var mallory = Node(address, "mallory", "--data", Small.Data);
        var (exitCode, output, error) = await mallory.EndAsync();
        Assert.True(exitCode == ExitCode.Refused, $"{exitCode}: {error}");
        Assert.Empty(output);
        Assert.Contains("rejects the TLS client certificate", error, StringComparison.Ordinal);
        Assert.Contains("not by the federation CA", File.ReadAllText(Folder["run", "audit.jsonl"]), StringComparison.Ordinal);
    }

    /// <summary>Who issued the certificate that a new connection is shown.</summary>
    private static async Task<string> IssuerShownAsync(Uri address)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(address.Host, address.Port);
        await using var tls = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, shown, _, _) => shown is not null);
        await tls.AuthenticateAsClientAsync(address.Host);
        using var certificate = X509CertificateLoader.LoadCertificate(tls.RemoteCertificate!.GetRawCertData());
        return certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: true);
    }

    private RunningProgram Node(string address, string name, params string[] more) => Demofl.Start(
        "node --json",
        [
            "--server", address, "--name", name, "--keys", Folder["keys"], "--tls-ca", Folder["ca", "ca.crt"], "--federation-key", Folder["ca", "ca.crt"],
            .. more,
        ]);
}
