using System.Net;
using System.Net.Sockets;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Consent;
using DemoFl.Sites.Tests.Projects;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>An epsilon protects a row, so the owner of a table in which persons have several is asked first.</summary>
public sealed class RowGuaranteeTests : FolderTests
{
    private const string Schema = """
        {"fields": [{"name": "age", "type": "number", "constraints": {"minimum": 20, "maximum": 100}},
                    {"name": "died", "type": "boolean"}], "target": "died"}
        """;

    private static readonly string Visits =
        "patient,age,died\n" + string.Concat(Enumerable.Range(0, 120).Select(i => $"P{i / 3:000},{30 + (i / 3)},{i % 2 == 0}\n"));

    [Fact]
    public async Task Node_WhosePersonsHaveSeveralRows_AsksItsOwnerBeforeItJoinsAndAgainWhenOneHasMore()
    {
        await using var service = await TrialProject.StartAsync(policy: new OwnerPolicy { Subjects = ["statistics"] });
        string table = service.Folder.Write("north.csv", Visits);
        string schema = Folder.Write("s.json", Schema);
        string[] job = ["project=none", "task=statistics", $"schema={schema}", "epsilon=1", "sites=east,north,south"];

        uint number = await service.SubmitAsync(job);
        await service.UntilWaitingAsync(number, "north (it waits for its owner's approval");
        var request = Assert.Single(service.Pending);
        var approved = request.Approve()!.Ask;
        await service.ResultAsync(number);

        Assert.Contains("one 'patient' has up to 3 rows", approved.Summary!.Worst.Text, StringComparison.Ordinal);
        await service.AskAsync(job);
        File.AppendAllText(table, "P000,30,True\n");
        await service.UntilWaitingAsync(await service.SubmitAsync(job), "north (it waits for its owner's approval");
    }

    [Theory]
    [InlineData("layout=ledger")]
    [InlineData("task=training")]
    public async Task Institution_WithAnEpsilon_StartsOnlyOnceItsOwnerAcceptsSeveralRowsOfAPerson(string kind)
    {
        // The ports are taken, so the institution ends before it would call its peers.
        using TcpListener a = new(IPAddress.Loopback, 0),
            b = new(IPAddress.Loopback, 0),
            c = new(IPAddress.Loopback, 0);
        TcpListener[] taken = [a, b, c];
        Array.ForEach(taken, port => port.Start());
        foreach (char name in "abc")
        {
            await ConsoleRun.InvokeAsync(["keys", "node", $"--name={name}", "--out", Folder.Path]);
        }

        var peers = "abc".Select((name, i) => $"{Folder[$"{name}.pub"]}=https://{taken[i].LocalEndpoint}");
        await ConsoleRun.InvokeAsync(["keys", "peers", "--run=trial", "--out", Folder["peers.yaml"], .. peers]);
        string table = Folder.Write("t.csv", Visits);
        string[] job = ["--set", kind, "--set=epsilon=1", $"--set=schema={Folder.Write("s.json", Schema)}", "--allow-ledger"];
        string[] places = ["--peers", Folder["peers.yaml"], "--keys", Folder.Path, "--folder", Folder["run"], "--data", table];
        string[] line = ["institution", "--name=a", "--listen=127.0.0.1", .. job, .. places];

        var (exitCode, _, refusal) = await ConsoleRun.InvokeAsync(line);
        var row = ErrorTable.Rows.Single(row => row.Message.Contains("have several rows in", StringComparison.Ordinal));
        ErrorTable.AssertSays(row.Message, exitCode, refusal.TrimEnd().Split('\n')[^1]);
        var (approval, _, error) = await ConsoleRun.InvokeAsync(refusal.Split('`')[^2].Split(' ')[1..]);
        Assert.True(approval == 0, error);

        var (_, _, later) = await ConsoleRun.InvokeAsync(line);
        Assert.Contains($"{((IPEndPoint)a.LocalEndpoint).Port}", later, StringComparison.Ordinal);
    }
}
