using DemoFl.Cli.Tests.Errors;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Node.Owner;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>An institution's policy and node log also cover a ledger.</summary>
[Collection(nameof(ProcessCollection))]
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

    private Demofl Start(string name, params string[] more) =>
        Demofl.Start(
            $"institution --json --listen 127.0.0.1 --allow-ledger --name {name} --set layout=ledger --set data={Data} --data {Data}"
                + $" --parts 3 --index {name[0] - 'a'}",
            ["--peers", Folder["peers.yaml"], "--keys", Folder.Path, "--folder", Folder[$"run-{name}"], .. more]
        );
}
