using DemoFl.Cli.Commands;
using DemoFl.Cli.OwnerPage;
using DemoFl.Cli.Tests;
using DemoFl.Consent;
using DemoFl.Hosting;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;
using static DemoFl.JobCode.Tests.FunctionSites;

namespace DemoFl.JobCode.Tests;

/// <summary>Jobs of site functions on a service, whose nodes have owners.</summary>
[Slow]
public sealed class SiteFunctionsTests : CodeFolderTests
{
    /// <summary>The sum of 1 to 20, times 1 + 2 + 3.</summary>
    private const double TotalAge = 1260;

    private static readonly CallRequest Oldest = new("oldest", new MapValue(), ResultLayout.Of(AgeTable(0), maxRows: 2));

    private int _computed;

    [Fact]
    public async Task Job_Approved_SumsReleasesAndLogsEveryCall()
    {
        await using var federation = await StartWithFunctionsAsync();
        string purpose = $"purpose={string.Join(' ', Enumerable.Range(0, 40))}";
        var job = await federation.OpenFunctionsAsync("released=oldest", "released-rows=2", "max-calls=4", purpose);
        var first = job.CallAsync(Summed("total"), default);
        var screen = (await federation.PendingAsync(3))[0].Text.Summary.ToDictionary(line => line.Label, line => line.Text);
        Assert.Equal(0, _computed);
        Assert.Equal("20 of your 20 persons; columns age and secret", screen["Data"]);
        Assert.Matches(@"^Your own tables from oldest \(up to 2 rows each\) .* 4 calls and 1,000,000 numbers.$", screen["Answers"]);
        Assert.Equal("HIGH", screen["Risk"]);
        Assert.InRange(screen.Sum(line => 1 + line.Value.Split(' ').Length), 0, 150);

        await federation.ApproveAllAsync();
        Assert.Equal(TotalAge, NumberIn((await first).Value));
        var released = (TableValue)(await job.CallAsync(Oldest, default)).Value;
        Assert.Equal([20, 40, 60], released.Columns[1].Numbers);
        Assert.Equal(CallFault.UnknownFunction, await FaultAsync(job, Oldest with { Function = "total" }));
        Assert.Equal(CallFault.Exception, await FaultAsync(job, Summed("raise")));
        await Polling.UntilAsync(() => federation.CallsAt("south").Failure is not []);
        Assert.Equal(TotalAge, NumberIn((await job.CallAsync(Summed("total"), default)).Value));
        Assert.Equal(CallFault.Limit, await FaultAsync(job, Summed("total")));

        var (text, _) = await NodeCallsCommand.Create().RunAsync("--state", federation.State, "--name", "south");
        Assert.Matches(@"(?s)4 of 4 calls.*raise +summed +1 +exception.*Call 2 of oldest released this table:\s+age\s+60", text);
        var panels = CallPanels.Of(federation.Hosts["south"]);
        Assert.Equal(["function", "total", "raise", "oldest", "total"], panels[0].Entries[0].Table!.Select(row => row[3]));
        Assert.Equal(["by", "admin"], panels[0].Entries[0].Table!.Select(row => row[2]).Distinct());
        Assert.Equal(
            [
                ["age"],
                ["60"],
            ],
            panels[1].Entries[0].Table
        );
        var entry = Assert.Single(QuestionLog.Read(Folder["south.csv.book"]));
        Assert.Equal("site functions: at most 4 calls and 1,000,000 numbers; released: oldest", entry.Text);
        Assert.Equal(FitKind.Fixed, Assert.Single(LoggedFit.Read(Folder["south.csv.book"])).Kind);
        Assert.All(Directory.GetFiles(Folder["server"], "*.json*", SearchOption.AllDirectories), file =>
            Assert.DoesNotContain("patient", File.ReadAllText(file), StringComparison.Ordinal)
        );

        await job.CloseAsync();
        await Polling.UntilAsync(() => Directory.GetDirectories(FunctionsOffer.ResultsOf(federation.State, "south")) is []);

        await federation.OpenFunctionsAsync("released=oldest", "released-rows=2", "max-calls=5", purpose);
        var repeated = (await federation.PendingAsync(3))[0].Difference!.Summary;
        Assert.Equal(["Risk", "From", "Answers", "Finding", "Advice", "Also", "Rest"], repeated.Select(line => line.Label));
    }

    [Fact]
    public async Task Restart_ChangedTableOrResumedJob_KeepsTheDigestAndTheCounts()
    {
        await using var federation = await StartWithFunctionsAsync();
        var job = await federation.OpenFunctionsAsync("max-calls=2");
        var first = job.CallAsync(Summed("total"), default);
        await federation.ApproveAllAsync();
        await first;

        string rows = await File.ReadAllTextAsync(Folder["south.csv"]);
        Folder.Write("south.csv", $"{rows}p21,5,7\n");
        Assert.Equal(CallFault.DataChanged, await FaultAsync(job, Summed("total")));
        await federation.RestartAsync("south");
        Assert.Equal(CallFault.DataChanged, await FaultAsync(job, Summed("total")));
        Folder.Write("south.csv", rows);
        Assert.Equal(TotalAge, NumberIn((await job.CallAsync(Summed("total"), default)).Value));

        await federation.Client.StopAsync(1);
        await Polling.UntilAsync(() => federation.Requests is []);
        job = await federation.AttachAsync(1);
        await job.SkipStoredAsync(default);
        var third = FaultAsync(job, Summed("total"));
        var details = (await federation.PendingAsync(3))[0].Ask.Job!.Reveals;
        Assert.Contains("The job is resumed, and has used 2 calls and 2 numbers.", details);
        await federation.ApproveAllAsync();
        Assert.Equal(CallFault.Limit, await third);
    }

    [Fact]
    public async Task Revoke_AfterACallThatHung_EndsTheJob()
    {
        await using var federation = await StartWithFunctionsAsync();
        var job = await federation.OpenFunctionsAsync("call-deadline=1s");
        var hung = FaultAsync(job, Summed("hang"));
        await federation.ApproveAllAsync();
        Assert.Equal(CallFault.Timeout, await hung);
        Assert.Equal(TotalAge, NumberIn((await job.CallAsync(Summed("total"), default)).Value));

        federation.Requests[0].Revoke();
        var ended = await Assert.ThrowsAsync<CliException>(() => job.CallAsync(Summed("total"), default));
        Assert.Contains("withdrawn the approval", ended.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Call_WithMoreRowsThanTheOwnerWasShown_ReleasesNothing()
    {
        await using var federation = await StartWithFunctionsAsync();
        var job = await federation.OpenFunctionsAsync("released=all", "released-rows=19");
        var call = FaultAsync(job, new CallRequest("all", new MapValue(), ResultLayout.Of(AgeTable(0), maxRows: 20)));
        await federation.ApproveAllAsync();

        Assert.Equal(CallFault.TooManyRows, await call);
    }

    [Theory]
    [InlineData("where=age > 11", null, "no rows, or fewer than 10 persons")]
    [InlineData("where=age > 20", null, "no rows, or fewer than 10 persons")]
    [InlineData("min-rows=21", null, "fewer than 21 persons")]
    [InlineData("min-rows=10", "id,secret", "does not let the column 'age' be read")]
    public async Task Job_CohortThatASiteCannotGive_FailsOnlyAfterTheApproval(string key, string? columns, string reason)
    {
        await using var federation = await StartWithFunctionsAsync(new OwnerPolicy { Columns = columns?.Split(',') });
        var call = (await federation.OpenFunctionsAsync(key)).CallAsync(Summed("total"), default);
        await federation.ApproveAllAsync();

        Assert.Contains(reason, (await Assert.ThrowsAsync<CliException>(() => call)).Message, StringComparison.Ordinal);
        Assert.Empty(CallHistory.In(federation.State, node => node == "east"));
    }

    [SandboxFact]
    public async Task Code_Approved_GetsTheTableButNotItsFileAndEndsWhenRevoked()
    {
        const string Sites = """
            import demofl, os, sys

            @demofl.summed
            def total(table):
                assert list(table.columns) == ["age", "secret"] and not os.path.exists(os.environ["TABLE"])
                return table["age"].sum()

            """;
        Write("code/sites.py", Sites + Daemon);
        await using var federation = await StartAsync(Folder);
        var variables = new Dictionary<string, string> { ["TABLE"] = Folder["tables", "south.csv"] };
        Directory.CreateDirectory(Folder["tables"]);
        File.Move(Folder["south.csv"], variables["TABLE"]);
        File.CreateSymbolicLink(Folder["south.csv"], variables["TABLE"]);
        var withTable = WithCode(Settings with { Variables = variables, Folders = [Folder["tables"]] });
        _ = federation.Start("south", withTable, new OwnerPolicy { Columns = ["age", "secret"] });
        Array.ForEach(Names[..2], name => federation.Start(name, WithCode(Settings with { Variables = variables })));

        var job = await federation.OpenFunctionsAsync($"code={Folder["code"]}");
        var call = job.CallAsync(Summed("total"), default);
        await federation.PendingAsync(3);
        Assert.Equal(3, InterpreterStarts);
        await federation.ApproveAllAsync();
        Assert.Equal(TotalAge, NumberIn((await call).Value));

        await UntilDaemonsAsync(3);
        var code = federation.Requests[0].Request.Sections.Single(section => section.Ask.Kind == AskKind.Code);
        Assert.True(code.Decide(RequestState.Pending));
        await UntilDaemonsAsync(2);
        await job.CloseAsync();
        await UntilDaemonsAsync(0);
    }

    private static TableValue AgeTable(double age) => new(1, [new ValueColumn("age", ColumnKind.Number) { Numbers = [age] }]);

    private static async Task<CallFault> FaultAsync(DrivenJob job, CallRequest call) =>
        (await Assert.ThrowsAsync<CallFailedException>(() => job.CallAsync(call, default))).Faults.Values.Distinct().Single();

    private async Task<HostedFederation> StartWithFunctionsAsync(OwnerPolicy? policy = null)
    {
        var federation = await StartAsync(Folder);
        federation.StartAll(WithFunctions(CallAsync), policy);
        return federation;
    }

    private async Task<CallValue?> CallAsync(string function, TableValue? table, CancellationToken cancellation)
    {
        Interlocked.Increment(ref _computed);
        double[] ages = table!.Columns[0].Numbers;
        return function switch
        {
            "oldest" => AgeTable(ages.Max()),
            "all" => new TableValue(table.Rows, [table.Columns[0]]),
            "raise" when ages[0] == 3 => throw new KeyNotFoundException("patient 7"),
            "hang" => await new TaskCompletionSource<CallValue?>().Task,
            _ => Number(ages.Sum()),
        };
    }
}
