using DemoFl.Cli.Tests;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Cli.Tests.Hosts;
using DemoFl.Diagnostics;
using DemoFl.Hosting.Drivers;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;

namespace DemoFl.Hosting.Tests.Drivers;

/// <summary>The commands for single calls, against a service whose sites are objects of this process.</summary>
public sealed class JobCallTests : FolderTests, ISiteFunctions
{
    private static readonly string[] Keys = ["task=functions", "sites=east,north,south", "released=table", "election-window=0ms"];

    private readonly TaskCompletionSource _hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string[] _access = [];

    [Fact]
    public async Task Call_OneAfterAnother_PrintsExactTotalsAndClosesTheJob()
    {
        await using var service = await StartAsync();
        const string Arguments = """{"x": [[0.1, -2.0], [1e-20, 3.0]], "n": 3002399751580331}""";
        string[] echo = ["job", "call", "1", "echo", "--returns", """{"x": [[0.0, 0.0], [0.0, 0.0]], "n": 0}"""];
        string total = $$"""{"x":[[0.30000000000000004,-6.0],[{{3 * 1e-20:R}},9.0]],"n":9007199254740993}""";
        Assert.Equal($"{total}\n", await OutputAsync([.. echo, "--arguments", Arguments]));
        Assert.Equal($"{total}\n", await OutputAsync([.. echo, "--arguments", $"@{Folder.Write("arguments.json", Arguments)}"]));

        const string BySite = """{"north": {"x": [1.5, null]}, "east": {"x": []}, "south": {"x": [2.0]}}""";
        string[] table = ["job", "call", "1", "table", "--by-site", BySite, "--returns", """{"x": 0}"""];
        Assert.Equal("""{"site":["north","north","south"],"x":[1.5,null,2.0]}""" + "\n", await OutputAsync(table));
        var (exitCode, _, error) = await InvokeAsync([.. table, "--max-rows=1"]);
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Contains("At north, the table has more rows", error, StringComparison.Ordinal);

        await SaysAsync(
            "The result has {n} numbers under {n} names. One call returns from 1 to {n} numbers, under at most {n} names.",
            ["job", "call", "1", "echo", "--returns", "[]"]
        );
        await SaysAsync("{name} is no array of numbers, so it cannot be summed.", ["job", "call", "1", "echo", "--returns", """["a"]"""]);
        await SaysAsync(
            "The columns of a released table need distinct names, and the result adds '{column}'.",
            ["job", "call", "1", "table", "--returns", """{"site": 0}"""]
        );
        await SaysAsync(
            "A released table has only columns of numbers and of text, and a max_rows of at least 1.",
            ["job", "call", "1", "table", "--returns", """{"x": 0}""", "--max-rows=0"]
        );
        await SaysAsync(
            "A function's name has up to {n} ASCII letters, digits, dots and underscores.",
            ["job", "call", "1", "two words", "--returns", "0"]
        );

        await SaysAsync(
            "The call of {function} failed, and no total was revealed. No site's result has the layout that was taken from {source}: "
                + "{layout}. Since all sites differ from it, the cause may be that layout, and not the sites. Give the schema the "
                + "categories or bounds of the column that you group by, give rows like a site's as `sample`, or state the right layout "
                + "as `returns`. Names and labels that depend on a site's rows cannot be summed.",
            ["job", "call", "1", "echo", "--arguments", Arguments, "--returns", "0"]
        );

        using var interrupt = new CancellationTokenSource();
        var hanging = InvokeAsync(["job", "call", "1", "hang", "--returns", "0"], interrupt.Token);
        await _hangs.Task.WaitAsync(Timeouts.Hang);
        await interrupt.CancelAsync();
        (exitCode, _, error) = await hanging;
        ErrorTable.AssertSays("The call is cancelled, and job {n} stays open.", exitCode, error.TrimEnd().Split('\n')[^1]);

        Assert.Equal($"{total}\n", await OutputAsync([.. echo, "--arguments", Arguments]));
        Assert.Equal("Job 1 is closed.\n", await OutputAsync("job", "close", "1"));
        var result = JsonNode.Parse(await OutputAsync("job", "show", "1", "--json"))!["result"]!;
        Assert.Equal(["echo", "echo", "table", "echo"], result["tables"]![0]!["rows"]!.AsArray().Select(row => $"{row![1]}"));
        string[] versions = [.. "east,north,south".Split(',').Select(site => $"{site} dotnet {Environment.Version} 1")];
        Assert.Equal(versions, result["tables"]![1]!["rows"]!.AsArray().Select(row => string.Join(' ', row!.AsArray())));
        await SaysAsync("Job {n} is closed, and has no stored answer to this call. Open a new job.", echo);
    }

    [Fact]
    public async Task Call_ThatDoesNotFitTheJob_IsRefused()
    {
        await using var service = await StartAsync(startsSites: false);
        string[] call = ["job", "call", "1", "echo", "--returns", "0"];
        await SaysAsync(
            "{key} is {time}, so a round would end before call-deadline, which is {time}. Raise {key}, or lower call-deadline.",
            ["job", "submit", "--set=task=functions", "--set=upload-deadline=10m"]
        );
        const string Differs = "{key} is {value}, but job {n} was opened with {value}. Set it back, or open a new job.";
        await SaysAsync(Differs, [.. call, "--set=max-calls=5"]);
        await SaysAsync(Differs, [.. call, "--set=released=echo"]);
        await SaysAsync(Differs, ["drive", "--exchange", Folder.Path, "--job=1", "--name=other"]);
        await SaysAsync(
            "{path} is not the {key} that job {n} was opened with. Restore that version, or open a new job.",
            [.. call, $"--set=schema={Folder.Write("schema.json", SampleJobs.Schema)}"]
        );
        await SaysAsync("--sample needs functions to run on it. Set code in the job.", [.. call, "--sample", Folder["schema.json"]]);
        await SaysAsync(
            "{function} is not among the job's released functions, so it takes no arguments by site, and returns no table.",
            [.. call, "--max-rows=3"]
        );

        Directory.CreateDirectory(Folder["code"]);
        Folder.Write("code/sites.py", "");
        string[] code = [$"--set=code={Folder["code"]}", "--code-python", Folder["absent"], "--sandbox=none"];
        await OutputAsync(["job", "submit", "--set=task=functions", $"--set=schema={Folder["schema.json"]}", .. code]);
        await SaysAsync(
            "Job {n} has a schema, which its functions need on this machine too. Set schema to that file.",
            ["job", "call", "2", "echo", .. code]
        );
        await SaysAsync(
            "{function} cannot run on this machine: {reason}. Fix that, or state an example of the result as `returns`.",
            ["job", "call", "2", "echo", $"--set=schema={Folder["schema.json"]}", .. code]
        );

        await OutputAsync("token", "create", "ada", "--role", "analyst", "--out", Folder["ada.token"]);
        _access[^1] = Folder["ada.token"];
        await SaysAsync("Job {n} stays open, because only its author or an administrator may close it.", ["job", "close", "1"]);
    }

    [Fact]
    public async Task Drive_ByAnotherAnalyst_GetsOnlyStoredAnswersUntilHerTokenExpires()
    {
        var clock = new ShiftedClock();
        CommandContext.Current = CommandContext.Current with { Clock = clock };
        await using var service = await StartAsync();
        await OutputAsync("token", "create", "bea", "--role=analyst", "--valid=10m", "--out", Folder["bea.token"]);
        string[] asOther = ["--job=1", _access[0], "--token-file", Folder["bea.token"]];
        var one = new MapValue { ["n"] = ArrayValue.Of(1L) };
        await using var author = new RunningDriver(["--job=1", .. _access]);
        await using var curious = new RunningDriver(asOther);
        await using var late = new RunningDriver(asOther);
        await Task.WhenAll(author.NextAsync(), curious.NextAsync(), late.NextAsync());
        await author.CallAsync("echo", one, returns: one);

        Assert.Equal("""{"event":"answered","position":0,"isStored":true}""", await curious.CallAsync("echo", one, returns: one));
        curious.Send("""{"op":"call","function":"echo"}""");
        Assert.Contains("only its author, admin, may", (await curious.EndAsync()).Error, StringComparison.Ordinal);

        clock.Shift = TimeSpan.FromMinutes(11);
        late.Write(one, returns: one);
        late.Send("""{"op":"call","function":"echo"}""");
        Assert.Contains("token has expired", (await late.EndAsync()).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drive_ByAuthorAndAnotherAdministrator_OnlyTheAuthorCallsAndAllIsAudited()
    {
        await using var service = await StartAsync();
        await OutputAsync("token", "create", "eve", "--role=administrator", "--out", Folder["eve.token"]);
        var one = new MapValue { ["n"] = ArrayValue.Of(1L) };
        await using var author = new RunningDriver(["--job=1", .. _access]);
        await author.NextAsync();
        await author.CallAsync("echo", one, returns: one);
        await author.CallAsync("echo", one, returns: one);
        await OutputAsync("job", "call", "1", "again", "--arguments", """{"n": 1}""", "--returns", """{"n": 0}""");

        _access[^1] = Folder["eve.token"];
        await using var reader = new RunningDriver(["--job=1", .. _access]);
        await reader.NextAsync();
        await reader.CallAsync("echo", one, returns: one);
        var (exitCode, _, error) = await InvokeAsync(["job", "call", "1", "echo", "--returns", "0"]);
        Assert.NotEqual(ExitCode.Success, exitCode);
        Assert.Contains("only its author, admin, may make a new one. Open a job of your own.", error, StringComparison.Ordinal);
        Assert.Equal("Job 1 is closed.\n", await OutputAsync("job", "close", "1"));

        var lines = AuditReader.Lines(Path.Combine(Path.GetDirectoryName(service.TokenFile)!, "audit.jsonl"));
        JsonNode[] actions = [.. lines.Select(line => JsonNode.Parse($"{line}")!).Where(line => line["job"] is not null)];
        Assert.Equal(
            "admin submit, admin call, admin call, admin take-over, admin call, eve read, eve take-over, eve close",
            string.Join(", ", actions.Select(line => $"{line["user"]} {line["action"]}"))
        );
        Assert.Matches(": [0-9a-f]{64}, position 0, function echo$", $"{actions[1]["reason"]}");
        Assert.Equal($"{actions[1]["reason"]}", $"{actions[5]["reason"]}");
    }

    [Fact]
    public async Task Submit_FewerPartiesThanNamedSites_IsRefused()
    {
        await using var service = await StartAsync(startsSites: false);

        var (_, _, error) = await InvokeAsync(["job", "submit", "--set=task=functions", "--set=sites=a,b,c,d", "--set=parties=3"]);

        Assert.Contains("need all 4 named sites", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drive_RequestPastALimit_FailsOnlyThatCall()
    {
        await using var service = await StartAsync();
        await using var driver = new RunningDriver(["--job=1", .. _access]);
        Assert.Equal("""{"event":"opened","job":1,"functions":null}""", await driver.NextAsync());
        await FailsAsync("The call's arguments have more than {n} MiB, so nothing was sent. Split the call.", Huge("arguments"));
        await FailsAsync("`returns` is too large: one call returns at most {n} numbers. Split the call.", Huge("returns"));
        await FailsAsync("The file `request` is no map with a call's arguments.", file => file.WriteByte(3));
        await FailsAsync("max_rows is no integer from 1 to {n}.", With("maxRows", ArrayValue.Of(1.5)));
        await FailsAsync("{function} is released, so `returns` must be a table.", With("returns", new MapValue()));

        var one = new MapValue { ["n"] = ArrayValue.Of(1L) };
        Assert.Equal("""{"event":"answered","position":0,"isStored":false}""", await driver.CallAsync("echo", one, returns: one));

        async Task FailsAsync(string message, Action<FileStream> write)
        {
            using (var file = File.Create(driver.RequestFile))
            {
                write(file);
            }

            ErrorTable.AssertSays(
                message,
                ExitCode.Usage,
                JsonNode.Parse(await driver.CallWrittenAsync("table"))!.AsObject().Text("message")
            );
        }

        static Action<FileStream> With(string name, CallValue value) =>
            file => ValueFormat.Write(file, new MapValue { ["arguments"] = new MapValue(), [name] = value });

        // A sparse file with a vector of two billion bytes, which is too much to load in passing.
        static Action<FileStream> Huge(string name) =>
            file =>
            {
                const int Length = 250_000_000;
                byte[] start = ValueFormat.ToBytes([new MapValue { [name] = ArrayValue.Vector(Array.Empty<double>()) }]);
                BitConverter.TryWriteBytes(start.AsSpan(^(2 * sizeof(int))), Length);
                file.Write(start);
                file.SetLength(start.Length + ((long)Length * sizeof(double)));
            };
    }

    async Task<CallValue?> ISiteFunctions.CallAsync(
        string function,
        bool isReleased,
        MapValue arguments,
        MapValue? labels,
        CancellationToken cancellation
    )
    {
        if (function == "hang")
        {
            _hangs.TrySetResult();
            await Task.Delay(Timeout.Infinite, cancellation);
        }

        if (!isReleased)
        {
            return arguments;
        }

        double[] column = (double[])((ArrayValue)arguments["x"]!).Elements;
        return new TableValue(column.Length, [new ValueColumn("x", ColumnKind.Number) { Numbers = column }]);
    }

    private async Task<Rehearsal> StartAsync(bool startsSites = true)
    {
        var functions = new OwnFunctions([], _ => this);
        RehearsedSite[] sites =
        [
            .. "east,north,south".Split(',').Select(name => new RehearsedSite(name, DataSettings.OwnFunctions, functions)),
        ];
        var service = await Rehearsal.StartAsync(new DriverOptions(null, Keys), new RehearsalOptions(sites), CancellationToken.None);
        _access = [$"--server={service.Address}", "--token-file", service.TokenFile];
        Assert.Equal(
            "Job 1 is open. Call a function with `demofl job call 1 FUNCTION`, and end the job with `demofl job close 1`.\n",
            await OutputAsync(["job", "submit", .. Keys.Select(key => $"--set={key}")])
        );
        if (startsSites)
        {
            var failure = new TaskCompletionSource();
            var job = await service.Connect(CancellationToken.None).ShowAsync(1);
            await await Task.WhenAny(service.StartSitesAsync(job, e => failure.TrySetException(e)), failure.Task).WaitAsync(Timeouts.Hang);
        }

        return service;
    }

    private async Task<(int ExitCode, string Output, string Error)> InvokeAsync(string[] arguments, CancellationToken interrupt = default)
    {
        CommandContext.Current = CommandContext.Current with { Interrupt = interrupt };
        return await ConsoleRun.InvokeAsync([.. arguments, .. _access]).WaitAsync(Timeouts.Hang, CancellationToken.None);
    }

    private Task<string> OutputAsync(params string[] arguments) => InvokeAsync(arguments).SucceededAsync();

    private async Task SaysAsync(string message, string[] arguments)
    {
        var (exitCode, _, error) = await InvokeAsync(arguments);
        ErrorTable.AssertSays(message, exitCode, error.TrimEnd().Split('\n')[^1]);
    }

    private sealed class ShiftedClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
