using System.Globalization;
using DemoFl.Consent;
using DemoFl.Sdk.Tests.Examples;
using static DemoFl.Sdk.Tests.Sample;
using Gate = DemoFl.Consent.Gate;

namespace DemoFl.Sdk.Tests;

/// <summary>Site functions with both sides in C#, and a C# driver of functions in Python.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed class SiteFunctionTests : FolderTests
{
    private const string Schema = """
        { "fields": [{ "name": "x", "type": "number" }, { "name": "arm", "type": "string", "constraints": { "enum": ["a", "b"] } }] }
        """;

    private static readonly SiteFunctions OfTables = new SiteFunctions()
        .Summed("counts", (table, _) =>
        {
            long[] counts = [.. table.Categories("arm").Select(arm => table.Texts("arm").LongCount(cell => cell == arm))];
            return new NamedValues { ["n"] = counts }.SetLabels("n", table.Categories("arm"));
        })
        .Summed("scaled", (table, arguments) =>
        {
            double[,] matrix = arguments.Get<double[,]>("matrix");
            return new() { ["corner"] = matrix[0, 2] * table.Numbers("x").Sum(), ["matrix"] = matrix };
        })
        .Summed("picky", (table, _) => new() { ["x"] = table.Rows == 2 ? throw new InvalidOperationException("two rows") : 1.0 })
        .Released("all", maxRows: 2, (table, _) => new() { ["x"] = table.Numbers("x") })
        .Released("rows", maxRows: 3, (table, arguments) => new() { ["x"] = table.Numbers("x")[..(int)arguments.Get<long>("take")] });

    private JobOptions TableJob => new() { ["schema"] = Folder.Write("schema.json", Schema), ["min-rows"] = 1 };

    [Fact]
    public async Task Rehearse_DeclaredArguments_AreCheckedAndMustBeEveryPartys()
    {
        var plain = new SiteFunctions().Summed("length", (_, arguments) => new() { ["n"] = arguments.Get<string>("model").Length });
        var declared = plain.Declare("length", "model", ArgumentRule.Formula);
        Assert.Throws<ArgumentException>(() => declared.Declare("length", "x", ArgumentRule.Numbers(min: 1, max: 0)));
        Party[] parties = [.. Names.Select(name => declared.ToParty(name, TableOf(name)))];
        await using (var sites = await Sites.RehearseAsync(parties, TableJob, null, null, InTime))
        {
            var refused = sites.SumAsync("length", new() { ["model"] = "~ q(x)" }, null, InTime);
            Assert.Contains(
                "q() is not",
                (await Assert.ThrowsAsync<SiteFunctionException>(() => refused)).Message,
                StringComparison.Ordinal
            );
            var total = await sites.SumAsync("length", new() { ["model"] = "x~arm" }, null, InTime);
            Assert.Equal(3 * "x ~ arm".Length, total.Get<long>("n"));
        }

        await FailureAsync(Sites.RehearseAsync(parties, TableJob, new() { Functions = plain }, null, InTime), "declare other arguments");
    }

    [Fact]
    public async Task Rehearse_PartiesWithTables_SumReleaseAndReportFaults()
    {
        var events = new EventLog<FederationProgress>();
        var parties = Names.Select(name => OfTables.ToParty(name, TableOf(name)));
        await using var sites = await Sites.RehearseAsync(parties, TableJob, null, new Watcher(events.Add), InTime);

        var counts = await sites.SumAsync("counts", cancellationToken: InTime);
        Assert.Equal([5L, 1L], counts.Get<long[]>("n"));
        Assert.Equal(["a", "b"], counts.GetLabels("n"));
        var scaled = await sites.SumAsync(
            "scaled",
            new()
            {
                ["matrix"] = new[,]
                {
                    { 1, 2, 3 },
                    { 4, 5, 6 },
                },
            },
            null,
            InTime
        );
        Assert.Equal(3 * 21, scaled.Get<double>("corner"));
        Assert.Equal(
            new double[,]
            {
                { 3, 6, 9 },
                { 12, 15, 18 },
            },
            scaled.Get<double[,]>("matrix")
        );

        var atSite = await Assert.ThrowsAsync<SiteFunctionException>(() => sites.SumAsync("picky", cancellationToken: InTime));
        Assert.Equal([new("bob", "exception")], atSite.Faults);
        Assert.DoesNotContain("two rows", atSite.Message, StringComparison.Ordinal);
        await events.WhenAsync<FederationProgress>(happened => happened.Message.Contains("two rows", StringComparison.Ordinal));
        var onSample = await Assert.ThrowsAsync<SiteFunctionException>(() => sites.SumAsync("scaled", cancellationToken: InTime));
        Assert.Contains("There is no value 'matrix'", onSample.Message, StringComparison.Ordinal);
        Assert.Empty(onSample.Faults);
        await Assert.ThrowsAsync<SiteFunctionException>(() => sites.SumAsync("rows", new() { ["take"] = 1 }, null, InTime));

        var bySite = new NamedValues
        {
            ["ada"] = Take(1),
            ["bob"] = Take(0),
            ["cyd"] = Take(2),
        };
        var rows = await sites.ReleaseAsync("rows", bySite: bySite, cancellationToken: InTime);
        Assert.Equal(["ada", "cyd", "cyd"], rows.Texts("site").AsEnumerable());
        Assert.Equal([1.0, 4.0, 5.0], rows.Numbers("x"));
        var tooLong = await Assert.ThrowsAsync<SiteFunctionException>(() => sites.ReleaseAsync("all", cancellationToken: InTime));
        Assert.Equal([new("cyd", "too-many-rows")], tooLong.Faults);
        await sites.CloseAsync();
        Assert.DoesNotContain(sites.Diagnostics, diagnostic => diagnostic.IsWarning);
        await FailureAsync(sites.SumAsync("counts"), "is closed");

        static NamedValues Take(int rows) => new() { ["take"] = rows };
    }

    [Fact]
    public async Task Rehearse_FunctionsWithSlips_AreRefusedAndEachSiteHasItsOwnDraws()
    {
        var functions = new SiteFunctions()
            .Summed("means", (table, _) => new() { ["own"] = Mean(table), ["pooled"] = Mean(table) })
            .BySite("means", "own")
            .Summed("alike", (table, arguments) => Resampled(table, new Random((int)arguments.Get<long>("seed"))))
            .Summed("apart", (table, arguments) => Resampled(table, SiteFunctions.CreateRandom(arguments.Get<long>("seed"))))
            .Released("draw", 1, arguments => new() { ["x"] = SiteFunctions.CreateRandom(arguments.Get<long>("seed")).NextDouble() });
        var job = TableJob;
        job["close-deadline"] = "10m";
        job["layout"] = "rotating";
        var parties = Names.Select(name => functions.ToParty(name, TableOf(name)));
        await using var sites = await Sites.RehearseAsync(parties, job, null, null, InTime);

        var mean = await Assert.ThrowsAsync<SiteFunctionException>(() => SumAsync("means"));
        Assert.StartsWith("The total of 'pooled' in", mean.Message, StringComparison.Ordinal);
        var alike = await Assert.ThrowsAsync<SiteFunctionException>(() => SumAsync("alike"));
        Assert.StartsWith("Every site has the same seed", alike.Message, StringComparison.Ordinal);
        await SumAsync("apart");

        double[] draws = await DrawAsync(seed: 7);
        Assert.Equal(draws, await DrawAsync(seed: 7));
        Assert.Equal(6, draws.Union(await DrawAsync(seed: 8)).Count());
        Assert.DoesNotContain(sites.Diagnostics, found => found.IsWarning);
        Assert.All(Names, name => Assert.Equal($"{Environment.Version}", sites.SiteVersions[name]["dotnet"]));
        Assert.Throws<ArgumentException>(() => functions.BySite("draw"));

        static double Mean(SiteTable table) => table.Numbers("x").Average();

        static NamedValues Resampled(SiteTable table, Random random) =>
            new() { ["sum"] = random.GetItems(table.Numbers("x"), table.Rows).Sum() };

        Task SumAsync(string function) => sites.SumAsync(function, new() { ["seed"] = 7 }, null, InTime);

        async Task<double[]> DrawAsync(int seed) =>
            (await sites.ReleaseAsync("draw", new() { ["seed"] = seed }, cancellationToken: InTime)).Numbers("x");
    }

    [Fact]
    public async Task Rehearse_TwoSitesInAKeptFolder_CancelAndResume()
    {
        using var release = new ManualResetEventSlim();
        using var cancel = new CancellationTokenSource();
        var functions = new SiteFunctions()
            .Summed("draw", _ => new() { ["x"] = Random.Shared.NextDouble() })
            .Summed("block", _ =>
            {
                cancel.Cancel();
                release.Wait(InTime);
                return new() { ["x"] = 0.0 };
            });
        Party[] parties = [functions.ToParty("ada"), functions.ToParty("bob")];
        var job = new JobOptions { ["two-sites"] = true };
        var options = new SitesOptions { Folder = Folder["kept"] };
        await FailureAsync(Sites.RehearseAsync(parties, null, options), "two-sites");

        double first;
        await using (var sites = await Sites.RehearseAsync(parties, job, options, null, InTime))
        {
            first = (await sites.SumAsync("draw", cancellationToken: InTime)).Get<double>("x");
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
                sites.SumAsync("block", null, new() { ["x"] = 0.0 }, cancel.Token)
            );
            release.Set();
            options.Resume = sites.Job;
        }

        await FailureAsync(Sites.RehearseAsync(parties, new() { ["two-sites"] = true, ["max-calls"] = 7 }, options), "max-calls is 7");
        await using var resumed = await Sites.RehearseAsync(parties, job, options, null, InTime);
        Assert.Equal(first, (await resumed.SumAsync("draw", cancellationToken: InTime)).Get<double>("x"));
        Assert.NotEqual(first, (await resumed.SumAsync("draw", cancellationToken: InTime)).Get<double>("x"));
    }

    [Fact]
    public async Task Guide_RehearsedAndOnAService_GivesTheQuotedTotals()
    {
        string[] names = ["north", "east", "south"];
        Folder.Write("schema.json", """{ "fields": [{ "name": "age", "type": "number" }] }""");
        foreach (var (index, name) in names.Index())
        {
            Folder.Write($"{name}.csv", "age\n" + string.Concat(Enumerable.Repeat("30\n40\n", 5 * (index + 1))));
        }

        string before = Environment.CurrentDirectory;
        var output = Console.Out;
        using var printed = new StringWriter { NewLine = "\n" };
        Environment.CurrentDirectory = Folder.Path;
        Console.SetOut(printed);
        try
        {
            var functions = await Guide.RehearseAsync().WaitAsync(InTime);
            string page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "guides", "csharp.md"));
            Assert.Contains($"```text\n{printed}```", page, StringComparison.Ordinal);

            await using var service = await Service.StartAsync(Folder);
            var joined = Array.ConvertAll(names, name => JoinAsync(functions.ToParty(name, $"{name}.csv"), service));
            var total = await Guide.OpenAsync(service.Client, functions).WaitAsync(Timeouts.Hang);
            Assert.Equal(60, total.Get<long>("n"));
            Assert.Equal(2100, total.Get<double>("sum"));
            Assert.All(await Task.WhenAll(joined), result => Assert.True(result.Succeeded));
        }
        finally
        {
            Console.SetOut(output);
            Environment.CurrentDirectory = before;
        }
    }

    [PythonFact("numpy", "pandas", NeedsLinux = true)]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public async Task Rehearse_CodeInPython_GivesItsLabelledTotals()
    {
        Directory.CreateDirectory(Folder["code"]);
        Folder.Write(
            "code/sites.py",
            "import demofl\n@demofl.summed\ndef sums(table): return table.groupby('arm', observed=False)['x'].sum()"
        );
        string python = Folder.Write("python", $"#!/bin/sh\nPYTHONPATH={Interpreter.Package} exec {Interpreter.Path} \"$@\"\n");
        File.SetUnixFileMode(python, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var job = TableJob;
        job["code"] = Folder["code"];
        var parties = Names.Select(name => Party.FromTable(name, TableOf(name)));
        await using var sites = await Sites.RehearseAsync(parties, job, new() { Python = python }, null, InTime);
        var sums = await sites.SumAsync("sums", cancellationToken: InTime);
        Assert.Equal([15.0, 6.0], sums.Get<double[]>(""));
        Assert.Equal(["a", "b"], sums.GetLabels(""));
    }

    [Fact]
    public async Task Rehearse_WrongInput_IsRefusedByTheOptionsName()
    {
        Party[] parties = [.. Names.Select(name => OfTables.ToParty(name))];
        await FailureAsync(Sites.RehearseAsync(parties, new() { ["code"] = Folder.Path }), "code is set, and C# functions are given too");
        await FailureAsync(Sites.RehearseAsync(parties, null, new() { Sample = TableOf("ada") }), "SitesOptions.Sample is a table");
        await FailureAsync(Sites.RehearseAsync(parties, null, new() { Resume = 1 }), "SitesOptions.Folder");
        await FailureAsync(Sites.RehearseAsync(parties, TableJob, null, null, InTime), "does not take part");
        var asRun = await Assert.ThrowsAsync<FederationException>(() => Federation.RunAsync(parties, new() { ["task"] = "functions" }));
        Assert.Contains("whose calls come from a driver", asRun.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rehearse_JobThatFailsAgainWhenResumed_EndsBothTimes()
    {
        Party[] parties = [.. Names.Select(name => OfTables.ToParty(name, TableOf(name)))];
        var job = TableJob;
        job["min-rows"] = 2;
        var options = new SitesOptions { Folder = Folder["kept"] };
        for (int attempt = 0; attempt < 2; attempt++)
        {
            await using var sites = await Sites.RehearseAsync(parties, job, options, null, InTime);
            await FailureAsync(sites.SumAsync("counts", cancellationToken: InTime), "fewer than 2 persons");
            options.Resume = sites.Job;
        }
    }

    [Fact]
    public void NamedValues_SetAndRead_AreCopiesOfTheStatedType()
    {
        double[] vector = [1, 2];
        var values = new NamedValues
        {
            ["vector"] = vector,
            ["count"] = 3,
            ["texts"] = new[,]
            {
                { "a" },
                { "b" },
            },
        };
        vector[0] = 9;
        values.Get<double[]>("vector")[1] = 9;
        Assert.Equal([1.0, 2.0], values.Get<double[]>("vector"));
        Assert.Equal([3.0], values.Get<double[]>("count"));
        Assert.Equal("b", values.Get<string[,]>("texts")[1, 0]);
        Assert.Throws<InvalidCastException>(() => values.Get<long[]>("vector"));
        Assert.Throws<ArgumentException>(() => values["jagged"] = new[] { vector });
        Assert.Throws<ArgumentException>(() => values["days"] = new[] { DayOfWeek.Monday });
        Assert.Throws<ArgumentException>(() => values.SetLabels("vector", ["one"]));
    }

    /// <summary>Joins as an owner who approves each request of which the node tells.</summary>
    private async Task<FederationResult> JoinAsync(Party party, Service service)
    {
        int approved = 0;
        var result = await Federation.JoinAsync(party, service.Joining, new Watcher(_ => Approve()), InTime);
        Assert.NotEqual(0, approved);
        return result;

        void Approve()
        {
            var place = ConsentPlace.OfJobs(Folder["keys"], party.Name);
            foreach (var request in Gate.Decisions(place, AskKind.Job).Where(request => request.State == RequestState.Pending))
            {
                Assert.True(new FiledSection(place, request).Decide(RequestState.Approved));
                approved++;
            }
        }
    }

    /// <summary>The sites have one, two and three rows, with x from 1 to 6. Only the last row is of arm b.</summary>
    private string TableOf(string name)
    {
        int rows = Array.IndexOf(Names, name) + 1;
        var lines = Enumerable
            .Range((rows * (rows - 1) / 2) + 1, rows)
            .Select(x => string.Create(CultureInfo.InvariantCulture, $"{x},{(x == 6 ? 'b' : 'a')}"));
        return Folder.Write($"{name}.csv", $"x,arm\n{string.Join('\n', lines)}\n");
    }
}
