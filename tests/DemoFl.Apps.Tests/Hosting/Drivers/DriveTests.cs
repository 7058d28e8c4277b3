using System.Diagnostics;
using DemoFl.Cli.Tests;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Cli.Tests.Hosts;
using DemoFl.Hosting.Drivers;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Tests.Drivers;

/// <summary><c>demofl drive</c> rehearses functions in Python.</summary>
[Slow]
public sealed class DriveTests : FolderTests
{
    private const string TableCode = """
        import demofl

        @demofl.summed
        def moments(table, power):
            return {"n": len(table), "sum": float((table["age"] ** power).sum()), "arms": table["arm"].value_counts(sort=False)}

        @demofl.summed
        def broken(table):
            print("about to fail")
            return table["weight"].sum()

        @demofl.summed
        def unlike(table):
            return float("nan") if table["age"].iloc[0] == 50 else 1.0

        @demofl.summed
        def tiny(table):
            return 1e-45

        @demofl.summed
        def deaths(table):
            return (table["died"] == "yes").sum()

        @demofl.summed
        def arms(table):
            return table["arm"].value_counts().values

        @demofl.released(max_rows=1)
        def first(table, add):
            return {"age": table["age"].iloc[0] + add}
        """;

    private const string FileCode = """
        import os, pathlib, threading
        import demofl

        @demofl.summed
        def size(path):
            print("pid", os.getpid(), flush=True)
            return len(pathlib.Path(path).read_text())

        @demofl.summed
        def hang(path):
            print("hanging", flush=True)
            threading.Event().wait()
        """;

    private static readonly MapValue OneInteger = new() { [""] = ArrayValue.Of(0L) };

    private string[] Tables =>
        [
            $"--set=schema={Folder.Write("schema.json", SampleJobs.Schema)}",
            "--set=min-rows=1",
            $"--party=north={Folder.Write("north.csv", "age,days,arm,died\n20,1,a,true\n30,2,a,false\n")}",
            $"--party=east={Folder.Write("east.csv", "age,days,arm,died\n40,1,a,true\n")}",
            $"--party=south={Folder.Write("south.csv", "age,days,arm,died\n50,1,b,true\n60,2,a,false\n")}",
        ];

    private string[] Files => [.. Enumerable.Range(1, 3).Select(site => $"--party={Folder.Write($"{site}.txt", new string('x', site))}")];

    [PythonFact("grpc", "numpy", "pandas")]
    public async Task Rehearsal_OfTables_AnswersAndExplainsEachCall()
    {
        await using var driver = Start(TableCode, Tables);
        Assert.StartsWith("""{"event":"opened","job":1,"functions":[{"name":""", await driver.NextAsync(), StringComparison.Ordinal);
        await driver.EventAsync("""{"name":"first","kind":"released"}""");

        var square = new MapValue { ["power"] = ArrayValue.Of(2L) };
        Assert.Equal("""{"event":"answered","position":0,"isStored":false}""", await driver.CallAsync("moments", square));
        Assert.Equal("""{"n":5,"sum":9000.0,"arms":{"values":[4,1],"labels":[["a","b"]]}}""", driver.ReplyJson);

        var onSample = JsonNode.Parse(await driver.CallAsync("broken"))!.AsObject();
        Assert.Matches(
            "(?s)^broken failed on rows drawn from the schema.*about to fail.*sites.py.*KeyError.*`sample`",
            onSample.Text("message")
        );
        Assert.Equal("""[{"site":"","kind":"exception"}]""", onSample["faults"]!.ToJsonString());
        Assert.EndsWith("""[{"site":"south","kind":"not-finite"}]}""", await driver.CallAsync("unlike"), StringComparison.Ordinal);
        Assert.Contains("unknown-function", await driver.CallAsync("absent"), StringComparison.Ordinal);

        var bySite = new MapValue
        {
            ["north"] = Adding(1),
            ["east"] = Adding(2),
            ["south"] = Adding(3),
        };
        Assert.Equal("""{"event":"answered","position":1,"isStored":false}""", await driver.CallAsync("first", bySite: bySite));
        Assert.Equal("""{"site":["east","north","south"],"age":[42.0,21.0,53.0]}""", driver.ReplyJson);
        Assert.All(driver.Messages.All, line => Assert.StartsWith("south: ", line, StringComparison.Ordinal));

        await driver.CallAsync("tiny");
        Assert.Contains(driver.Messages.All, line => line.Contains("total-imprecise", StringComparison.Ordinal));
        Assert.EndsWith("""[{"site":"","kind":"never-equal"}]}""", await driver.CallAsync("deaths"), StringComparison.Ordinal);
        Assert.EndsWith("""[{"site":"","kind":"order-by-site"}]}""", await driver.CallAsync("arms"), StringComparison.Ordinal);
        driver.Send("""{"op":"close"}""");
        Assert.Equal("""{"event":"closed"}""", await driver.NextAsync());
        Assert.Equal(ExitCode.Success, (await driver.EndAsync()).ExitCode);
        Assert.StartsWith("The rehearsal needed max-calls 4 and max-numbers 7.", driver.Messages.All[^1], StringComparison.Ordinal);

        static MapValue Adding(double number) => new() { ["add"] = ArrayValue.Of(number) };
    }

    [PythonFact("grpc", "numpy")]
    public async Task Rehearsal_InAKeptFolder_CancelsAndResumes()
    {
        string[] kept = [.. Files, "--folder", Folder["kept"]];
        int[] processes;
        await using (var first = Start(FileCode, kept))
        {
            await first.NextAsync();
            ErrorTable.AssertSays(
                "The job has no schema to draw rows from, so the shape of {function}'s result is unknown. Give a file, folder or "
                    + "service:FILE like a site's as `sample`, or state an example of the result as `returns`.",
                ExitCode.Usage,
                JsonNode.Parse(await first.CallAsync("size"))!.AsObject().Text("message")
            );
            await first.CallAsync("size", returns: OneInteger);
            Assert.Equal("6", first.ReplyJson);

            var hanging = first.CallAsync("hang", returns: OneInteger);
            await first.EventAsync("""{"event":"progress","text":"waits for the result of node-001, node-002, node-003","seconds":""");
            first.Send("""{"op":"cancel"}""");
            Assert.Equal("""{"event":"cancelled"}""", await hanging);
            Assert.Equal("""{"event":"answered","position":1,"isStored":false}""", await first.CallAsync("size", returns: OneInteger));
            processes =
            [
                .. first.Messages.All.Select(line => line.Split(": pid ")).Where(p => p.Length == 2).Select(p => int.Parse(p[1], null)),
            ];
        }

        Assert.True(processes.Distinct().Count() >= 3);
        Assert.All(processes, id => Assert.Throws<ArgumentException>(() => Process.GetProcessById(id)));

        await using (var other = Start(FileCode, [.. kept, "--sample", Folder["1.txt"]]))
        {
            Assert.Contains("\"job\":2", await other.NextAsync(), StringComparison.Ordinal);
            Assert.Equal("""{"event":"answered","position":0,"isStored":false}""", await other.CallAsync("size"));
        }

        await using var resumed = Start(FileCode, [.. kept, "--sample", Folder["1.txt"], "--job=1"]);
        await resumed.NextAsync();
        Assert.Equal("""{"event":"answered","position":0,"isStored":true}""", await resumed.CallAsync("size"));
        Assert.Equal("""{"event":"answered","position":1,"isStored":true}""", await resumed.CallAsync("size"));
        Assert.Equal("""{"event":"answered","position":2,"isStored":false}""", await resumed.CallAsync("size"));
        resumed.Send("call size");
        var (exitCode, error) = await resumed.EndAsync();
        ErrorTable.AssertSays(
            "A line of input is no request. Send a JSON object whose op is call, cancel or close.",
            exitCode,
            error.Split('\n')[^1]
        );
    }

    [PythonFact("grpc", "numpy", "pandas")]
    public async Task Rehearsal_TableThatDoesNotFit_EndsWithTheCause()
    {
        string[] tables = Tables;
        Folder.Write("east.csv", "age,days,arm,died\n40,1,placebo,true\n");
        await using var driver = Start(TableCode, tables);
        await driver.NextAsync();
        driver.Write();
        driver.Send("""{"op":"call","function":"tiny"}""");
        var (exitCode, error) = await driver.EndAsync();
        ErrorTable.AssertSays("The rehearsal has failed: {reason}.", exitCode, error.Split('\n')[^1]);
        Assert.Matches("east.*placebo", error);
    }

    [PythonFact("grpc", "numpy", "pandas")]
    public async Task Rehearsal_AfterChangesToItsInputs_SaysWhichOneHasChanged()
    {
        string[] kept = [.. Tables, "--folder", Folder["kept"]];
        string[] filtered = [.. kept, "--set=where=age > 20"];
        var schema = JsonNode.Parse(SampleJobs.Schema)!;
        schema["fields"]![0]!["question"] = "Is 0 a missing value?";
        schema["fields"]!.AsArray().Add(new JsonObject { ["name"] = "note", ["type"] = "string" });
        Folder.Write("schema.json", schema.ToJsonString());
        await using (var first = Start(TableCode.Replace("weight", "note", StringComparison.Ordinal), filtered))
        {
            await first.NextAsync();
            Assert.Contains("are not in the table: note.", await first.CallAsync("broken"), StringComparison.Ordinal);
            await first.CallAsync("tiny");
            Assert.Contains(first.Messages.All, line => line.Contains("schema-question-open", StringComparison.Ordinal));
            Assert.DoesNotContain(first.Messages.All, line => line.Contains("code-edited", StringComparison.Ordinal));

            await RefusesAsync(kept, "Another rehearsal is open in {folder}. Close or detach it, or name another --folder.");
            await first.CallAsync("tiny");
            Assert.Contains(first.Messages.All, line => line.Contains("code-edited", StringComparison.Ordinal));
        }

        await RefusesAsync([.. kept, "--job=1"], "{key} is {value}, but job {n} was opened with {value}. Set it back, or open a new job.");
        File.AppendAllText(Folder["east.csv"], "41,1,a,true\n");
        await RefusesAsync(
            [.. filtered, "--job=1"],
            "The data of {sites} has changed since job {n} began, so its stored totals are outdated. Restore the data, or open a new job."
        );

        async Task RefusesAsync(string[] arguments, string message)
        {
            string code = arguments[^1] == "--job=1" ? TableCode.Replace("weight", "note", StringComparison.Ordinal) : TableCode;
            await using var driver = Start(code, arguments);
            var (exitCode, error) = await driver.EndAsync();
            ErrorTable.AssertSays(message, exitCode, error.Split('\n')[^1]);
        }
    }

    [Theory]
    [InlineData(null, "7")]
    [InlineData("released-rows=3", "3")]
    public void WithReleased_Marks_GiveTheOwnersTheLongestTable(string? key, string rows)
    {
        var values = JobFile.Read(null, ["task=functions", key ?? "max-calls=5"]);
        MarkedFunction[] marks = [new("short", IsReleased: true, 2), new("long", IsReleased: true, 7), new("sum", IsReleased: false, 0)];

        Assert.Equal(rows, DrivenKeys.WithReleased(values, marks).Texts["released-rows"]);
    }

    [Fact]
    public Task Plan_JobOfFunctions_PointsToTheDrivers() =>
        PlanCommand.Create().RefusesAsync(["--set=task=functions", "--up=1Mbit/s"], ExitCode.Usage, "`demofl job call`");

    [PythonFact("grpc", "numpy")]
    public async Task Open_CodeWithAMistake_SendsNothing()
    {
        await SaysAsync("def broken(:", [], "The job's code fails as it is loaded, so nothing was sent. Correct it. {traceback}");
        await SaysAsync("", [], "The job has no site function. Mark each function that the driver calls as summed or released.");
        await SaysAsync(
            FileCode,
            ["--set=released=size"],
            "released is {names}, but the functions that are marked as released are: {names}. Leave the key out, and it is filled in."
        );

        await SaysAsync(Declaring("numbers(2, 1)"), [], "The functions' declarations are invalid: {reason}.");
        await SaysAsync(
            Declaring("formula"),
            ["""--set=argument-rules={"functions":[]}"""],
            "{key} differs from what the functions declare. Open a new job without the key, which is filled in."
        );
        await SaysAsync(
            Declaring("one_of('x' * 70_000)"),
            [],
            "The functions' declarations exceed 64 KiB. Replace long lists of choices by a pattern."
        );
        await SaysAsync(
            Declaring("column"),
            [],
            "A parameter is declared as a column or a category, and schema is not set. Set it, or declare choices or a pattern."
        );

        static string Declaring(string rule) => $"import demofl\n@demofl.summed(x=demofl.{rule})\ndef f(path, x): pass";

        async Task SaysAsync(string code, string[] more, string message)
        {
            // No server listens there, so a submission would fail otherwise.
            await using var driver = Start(code, ["--server=http://127.0.0.1:0", .. more]);
            var (exitCode, error) = await driver.EndAsync();
            ErrorTable.AssertSays(message, exitCode, error.Replace('\n', ' '));
        }
    }

    private RunningDriver Start(string code, string[] arguments)
    {
        Directory.CreateDirectory(Folder["code"]);
        Folder.Write("code/sites.py", code);
        CommandSetting.Set("PYTHONPATH", Interpreter.Package);
        return new RunningDriver([$"--set=code={Folder["code"]}", "--code-python", Interpreter.Path, "--sandbox=none", .. arguments]);
    }
}
