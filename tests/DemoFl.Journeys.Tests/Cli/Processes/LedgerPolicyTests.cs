using DemoFl.Cli.Tests.Errors;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Institution;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>An institution's policy and node log also cover a ledger.</summary>
[Slow]
public sealed class LedgerPolicyTests : FolderTests
{
    private const string Refusal = "This party does not send its gradient: the policy refuses {setting}: {reason}.";
    private const string Data = "generated:train=30,test=9,size=4,classes=3";

    [Fact]
    public async Task Ledger_ThatThePolicyForbids_SendsNothing()
    {
        string[] policy = ["models: cnn", "layouts: masked", "max-epsilon: 1", "level: dp", "servers: b", $"runs: {new string('0', 32)}"];
        using var ports = WritePeers();
        using var owner = Start("a", "--policy", Folder.Write("p.yaml", string.Join('\n', policy)));
        var (code, output, error) = await owner.EndAsync();

        ErrorTable.AssertSays(Refusal, code, error);
        Assert.All(policy, line => Assert.Contains($" {line.Split(':')[0]}: ", error, StringComparison.Ordinal));
        Assert.Empty(output);
        Assert.Equal(["start", "refused"], Log().Select(line => line.Event));
    }

    [Fact]
    public async Task Ledger_LongerThanMaxRounds_RecordsEachGradientAndStops()
    {
        using var ports = WritePeers();
        using var b = Start("b");
        using var c = Start("c");
        using var owner = Start("a", "--policy", Folder.Write("p.yaml", "max-rounds: 2"));
        var (code, _, error) = await owner.EndAsync();

        ErrorTable.AssertSays(Refusal, code, error.TrimEnd('\n').Split('\n')[^1]);
        Assert.Equal([1, 2], Log().Where(line => line.Event == "vector").Select(line => line.Count("round")));
        var (text, _) = await NodeLogCommand.Create().RunAsync("--keys", Folder.Path, "--name", "a");
        Assert.Contains("2 unmasked gradients left this node", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ledger_WithAComputingNodeAndAStopCriterion_EndsAtOneBlockAndChargesItsGradients()
    {
        using var ports = WritePeers();
        string rows = "x,y\n" + string.Concat(Enumerable.Range(0, 200).Select(i => $"{i % 2 * 10},{i % 2}\n"));
        string job = Folder.Write(
            "job.yaml",
            $"layout: ledger\ndata: {Folder.Write("shared.csv", rows)}\ncomputing-nodes: [c]\nepsilon: 9\nrounds: 3\nstop-accuracy: 1\n"
        );
        using var a = Join("a", "--allow-ledger", "--data", Folder.Write("a.csv", rows));
        using var b = Join("b", "--allow-ledger", "--data", Folder.Write("b.csv", rows + "9,1\n"));
        using var c = Join("c");
        foreach (var (code, output, error) in await Task.WhenAll(a.EndAsync(), b.EndAsync(), c.EndAsync()))
        {
            Assert.True(code == 0, error);
            Assert.Contains("Stopped at block 1: stop-accuracy is reached", output, StringComparison.Ordinal);
        }

        Assert.Equal(File.ReadAllBytes(Folder["b", "model.safetensors"]), File.ReadAllBytes(Folder["c", "model.safetensors"]));
        Assert.Equal(3, DemoFl.Privacy.OwnerBook.Open(Folder["a.csv.book"]).Loss().EpsilonAt(1e-9), 1e-6);

        RunningProgram Join(string name, params string[] more) =>
            Demofl.Start(
                $"institution --listen 127.0.0.1 --name {name}",
                [job, "--peers", Folder["peers.yaml"], "--keys", Folder.Path, "--folder", Folder[name], .. more]
            );
    }

    private IReadOnlyList<RecordLine> Log() => RecordReader.Read(OwnerFolder.PathOf(Folder.Path, "a")).Lines;

    private ReservedPorts WritePeers()
    {
        var ports = new ReservedPorts(3);
        Folder.Write("peers.yaml", PeersFile.Format(new PeerList("study", [.. "abc".Select(PeerOf)])));
        return ports;

        Peer PeerOf(char name, int index)
        {
            using var key = IdentityKey.LoadOrCreate(Folder[$"{name}.key"]);
            return new Peer($"{name}", new Uri($"https://127.0.0.1:{ports[index]}"), key.PublicKey);
        }
    }

    private RunningProgram Start(string name, params string[] more) =>
        Demofl.Start(
            $"institution --json --listen 127.0.0.1 --allow-ledger --name {name} --set layout=ledger --set data={Data} --data {Data}"
                + $" --parts 3 --index {name[0] - 'a'}",
            ["--peers", Folder["peers.yaml"], "--keys", Folder.Path, "--folder", Folder[$"run-{name}"], .. more]
        );
}
