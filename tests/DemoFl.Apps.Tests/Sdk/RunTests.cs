using System.Data;
using System.Globalization;
using static DemoFl.Sdk.Tests.Sample;

namespace DemoFl.Sdk.Tests;

[Collection(nameof(AloneCollection))]
[Slow]
public sealed class RunTests : FolderTests
{
    [Fact]
    public async Task Run_WithDecimalCommas_IsTheWeightedMean_AndPrintsNothing()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = culture;
        var output = Console.Out;
        var error = Console.Error;
        using var printed = new StringWriter();
        Console.SetOut(printed);
        Console.SetError(printed);
        var events = new List<FederationProgress>();
        try
        {
            var result = await Federation.RunAsync(Parties(), JobOf(2), null, new Watcher(events.Add), InTime);

            Assert.Equal(Mean * 0.75, result.Model!["w"][0], 1e-6);
            Assert.Equal(Mean, result.History[1]["train_loss"], 1e-4);
            Assert.Equal(0.25, result.History[2]["train_accuracy"], 1e-4);
            Assert.Equal(Mean * 0.75, result.History[2]["val_loss"], 1e-4);
            Assert.Equal([1, 2], events.Where(e => e.Metrics.ContainsKey("train_loss")).Select(e => e.Round));
            Assert.Equal("", string.Concat(result.Warnings) + printed);
        }
        finally
        {
            Console.SetOut(output);
            Console.SetError(error);
        }
    }

    [Fact]
    public async Task Run_WrongInput_IsRefusedByTheOptionsName_AndLeavesNoFolder()
    {
        var start = JobOf(1).Start;
        await RefusedAsync(Parties()[..2], new() { Start = start }, "two-sites: true");
        await RefusedAsync([.. Parties()[..2], Parties()[0]], JobOf(1), "Two parties are named ada");
        await RefusedAsync(Parties(), new(), "JobOptions.Start");
        await RefusedAsync(Parties(), new() { Start = start, ["runds"] = 1 }, "rounds");
        await RefusedAsync(Parties(), new() { Start = start, ["layout"] = "plain" }, "LocalRunOptions.AllowPlain");
        await RefusedAsync(Parties(), new() { Start = new() { ["w"] = [float.NaN] } }, "NaN");
        Assert.Empty(Folder.Files);

        Task RefusedAsync(Party[] parties, JobOptions job, string part) =>
            FailureAsync(Federation.RunAsync(parties, job, new() { Folder = Folder["run"] }, null, InTime), part);
    }

    [Fact]
    public async Task Run_FaultyTrainer_EndsWithTheCause()
    {
        var thrown = new TimeoutException("mine");
        Assert.Same(thrown, (await FailsAsync(With((_, _) => throw thrown), "cyd failed in round 1: mine")).InnerException);
        await FailsAsync(Setting("w", [float.NaN, 0]), "cyd returned NaN in w");
        await FailsAsync(Setting("w", [1]), "w[2] takes 2 values");
        await FailsAsync(Setting("v", [1]), "the tensor 'v'");
        await FailsAsync(With((_, _) => new(0, double.NaN)), "examples");
        await FailsAsync([.. Parties()[..2], new("cyd", (_, _) => new(1, 1), shapes: new() { ["w"] = [0] })], "w[1] here and w[2] there");

        static Task<FederationException> FailsAsync(Party[] parties, string part) =>
            FailureAsync(Federation.RunAsync(parties, JobOf(1), null, null, InTime), part);

        static Party[] Setting(string name, float[] values) =>
            With(
                (weights, _) =>
                {
                    weights[name] = values;
                    return new(1, 1);
                }
            );
    }

    [Fact]
    public async Task Run_TrainerThatIgnoresItsInput_Warns()
    {
        var result = await Federation.RunAsync(With((_, _) => new(1, 0) { Metrics = { ["f1"] = (1, 1) } }), JobOf(2), null, null, InTime);

        string[] parts = ["RoundPlan.LearningRate", "cyd returns the weights that it received", "metrics f1 stay"];
        Assert.All(parts, part => Assert.Single(result.Warnings, warning => warning.Contains(part, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Run_UnchangedWeightsWithALoss_FailsUnlessThatIsMeant()
    {
        var parties = With((_, _) => new(1, 1));

        await FailureAsync(Federation.RunAsync(parties, JobOf(2), null, null, InTime), "returns the weights that it received");
        var meant = await Federation.RunAsync(parties, JobOf(2), new() { IgnoreWarnings = ["weights-unchanged"] }, null, InTime);

        Assert.True(meant.Succeeded);
    }

    [Fact]
    public async Task Run_ClippedInEveryRound_WarnsOnce()
    {
        var job = JobOf(2);
        job["clip"] = "0.001";
        job["clip-min"] = "0.001";

        var result = await Federation.RunAsync(Parties(), job, null, null, InTime);

        Assert.Single(result.Warnings, warning => warning.Contains("is not exact federated averaging", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_CancelledInARound_ResumesToTheSameModel()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(InTime);
        var parties = With(
            (weights, plan) =>
            {
                if (plan.Round == 2)
                {
                    stop.Cancel();
                    plan.CancellationToken.WaitHandle.WaitOne();
                }

                return Step(weights, plan, 3);
            }
        );
        var options = new LocalRunOptions { Folder = Folder["run"] };

        var cancelled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            Federation.RunAsync(parties, JobOf(3), options, null, stop.Token)
        );
        await FailureAsync(Federation.RunAsync(Parties(), JobOf(3), options), "LocalRunOptions.Resume");
        options.Resume = true;
        var result = await Federation.RunAsync(Parties(), JobOf(3), options, null, InTime);

        Assert.Equal(stop.Token, cancelled.CancellationToken);
        Assert.Equal(Mean * 0.875, result.Model!["w"][0], 1e-6);
        Assert.Equal([1, 2, 3], result.History.Keys);
    }

    [Fact]
    public async Task Run_Query_HasTablesAndTheReadersWarnings()
    {
        string rows = string.Concat(Enumerable.Range(0, 120).Select(i => $"p{i},{i % 20}.5,{i % 2}\n"));
        var sites = Names.Select(name =>
            Party.FromTable(name, Folder.Write($"{name}.csv", $"id,age,y\n{rows}{(name == "bob" ? "Total,1200,60\n" : "")}"))
        );
        string schema = Folder.Write(
            "schema.json",
            """{"fields":[{"name":"age","type":"number"},{"name":"y","type":"integer"}],"target":"y"}"""
        );
        var job = new JobOptions
        {
            ["task"] = "regression",
            ["schema"] = schema,
            ["formula"] = "age ~ y",
            ["heartbeat"] = Timeouts.Heartbeat,
        };

        var result = await Federation.RunAsync(sites, job, null, null, InTime);

        Assert.Equal([9.5, 1], result.Tables["coefficients"].AsEnumerable().Select(row => Math.Round(row.Field<double>(1), 6)));
        Assert.Single(result.Warnings, warning => warning.StartsWith($"{Folder["bob.csv"]}: ", StringComparison.Ordinal));
        Assert.Null(result.Model);
    }

    [LinuxFact]
    public async Task Run_TenTimes_LeavesNoThreadPortOrFile()
    {
        await Federation.RunAsync(Parties(), JobOf(1), null, null, InTime);
        string[] before = [.. Held().Where(held => !held.EndsWith("heavy work", StringComparison.Ordinal))];
        int unnamed = UnnamedThreads();
        for (int run = 0; run < 10; run++)
        {
            await (
                (run % 5) switch
                {
                    1 => FailureAsync(
                        Federation.RunAsync(With((_, _) => throw new IOException("mine")), JobOf(1), null, null, InTime),
                        "mine"
                    ),
                    2 => Assert.ThrowsAsync<TimeoutException>(() =>
                        Federation.RunAsync(Parties(), JobOf(999), null, new Watcher(_ => throw new TimeoutException()), InTime)
                    ),
                    _ => (Task)Federation.RunAsync(Parties(), JobOf(1), null, null, InTime),
                }
            );
        }

        SpinWait.SpinUntil(() => !Held().Except(before).Any(), Timeouts.Hang);
        Assert.Equal("", string.Join('\n', Held().Except(before)));

        // The pool may have been starting a thread during the first count. Each kind of run occurs at least twice.
        Assert.True(SpinWait.SpinUntil(() => UnnamedThreads() <= unnamed + 1, Timeouts.Hang), "Unnamed threads remain.");
    }

    /// <summary>A thread without a name inherits that of the pool thread that started it.</summary>
    private static int UnnamedThreads() =>
        Resources().Count(held => held.EndsWith(".NET TP Worker", StringComparison.Ordinal)) - ThreadPool.ThreadCount;

    /// <summary>Open files and sockets, threads and temporary folders, without the runtime's assemblies, pool and compiler.</summary>
    private static string[] Held()
    {
        string[] ofRuntime = [".dll", ".pdb", "/proc/", ".NET TP", ".NET Tiered", ".NET BGC"];
        return [.. Resources().Where(held => !ofRuntime.Any(held.Contains))];
    }

    private static string[] Resources()
    {
        try
        {
            var files = Directory.GetFileSystemEntries("/proc/self/fd").Select(fd => new FileInfo(fd).LinkTarget).OfType<string>();
            var threads = Directory
                .GetDirectories("/proc/self/task")
                .Select(task => $"{Path.GetFileName(task)} {File.ReadAllText($"{task}/comm").Trim()}");
            string[] folders = Directory.GetDirectories(Path.GetTempPath(), "demofl.sdk-*");
            return [.. files, .. threads, .. folders];
        }
        catch (IOException)
        {
            // A thread has just ended.
            return Resources();
        }
    }
}
