namespace DemoFl.Cli.Tests.Processes;

/// <summary>A server that takes jobs, its nodes, which stay, and an operator.</summary>
[Slow]
public sealed class JobServiceTests : FolderTests
{
    [Fact]
    public async Task Jobs_ServerKilledInTheFirst_GoOnOneAfterAnotherWithTheSameNodes()
    {
        var server = Server("0");
        var listening = await server.EventAsync("listening");
        string address = listening.Text("address");
        var nodes = new[] { "alice", "bob", "carol" }.Select((name, i) => Demofl.Start(
            "node --json --stay --train-unasked", "--server", address, "--name", name, "--keys", Folder["keys"], "--data", Small.Data, "--parts", "3", "--index", $"{i}")).ToArray();
        try
        {
            await JobAsync(address, "submit", ["--name", "first", .. Small.Job("rounds=12")]);
            await JobAsync(address, "submit", ["--name", "second", .. Small.Job("rounds=2")]);
            using (var log = Demofl.Start("job logs 1 --json", Operator(address)))
            {
                await log.EventAsync("round", r => r.Number("round") >= 2);
            }

            server.Dispose();
            server = Server(new Uri(address).Port.ToString(System.Globalization.CultureInfo.InvariantCulture));
            await server.EventAsync("listening");

            using var first = Demofl.Start("job logs 1 --json", Operator(address));
            await first.EndAsync().SucceededAsync();
            Assert.Equal("12 rounds committed", Assert.Single(first.Events("finished")).Text("reason"));
            Assert.Contains("2 rounds committed", await JobAsync(address, "logs", ["2"]), StringComparison.Ordinal);
            Assert.Matches("1 +first +succeeded .*\n +2 +second +succeeded ", await JobAsync(address, "list"));
        }
        finally
        {
            server.Dispose();
            Array.ForEach(nodes, n => n.Dispose());
        }
    }

    [Fact]
    public async Task Job_ThatCannotBe_IsRefusedAndOthersStayOut()
    {
        using var server = Server("0");
        string address = (await server.EventAsync("listening")).Text("address");
        var (exitCode, _, error) = await Demofl.RunAsync("job submit --set data=csv:/nowhere/patients.csv", Operator(address));
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.Contains("/nowhere/patients.csv", error, StringComparison.Ordinal);

        string wrong = Errors.Bad.Secret(Folder, new string('x', 40));
        (exitCode, _, error) = await Demofl.RunAsync("job list --server", address, "--token-file", wrong);
        Assert.Equal(ExitCode.Refused, exitCode);
        Assert.Contains("The access token is missing, wrong", error, StringComparison.Ordinal);
        Assert.Contains("There are no jobs yet", await JobAsync(address, "list"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stop_Json_PrintsTheStoppedJob()
    {
        using var server = Server("0");
        string address = (await server.EventAsync("listening")).Text("address");
        await JobAsync(address, "submit", ["--name", "first", .. Small.Job()]);
        var job = JsonNode.Parse(await JobAsync(address, "stop", "1", "--json"))!.AsObject();
        Assert.Equal("first", job.Text("name"));
        Assert.NotEmpty(job.Text("reason"));
    }

    private Started Server(string port) => Demofl.StartProcess("server --service --json --port", port, "--folder", Folder["server"]);

    private string[] Operator(string address) => ["--server", address, "--token-file", Folder["server", "admin.token"]];

    private Task<string> JobAsync(string address, string command, params string[] more) =>
        Demofl.RunAsync($"job {command}", [.. more, .. Operator(address)]).SucceededAsync();
}
