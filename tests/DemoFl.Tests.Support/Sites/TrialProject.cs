using DemoFl.Cli.Commands.Projects;
using DemoFl.Cli.Tests;
using DemoFl.Consent;
using DemoFl.Hosting.Drivers;
using DemoFl.Hosting.Remote;
using DemoFl.JobCode.Tests;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>The project trial: its tables, and its analyst's and stewards' commands. As with a kit, nodes allow no task by name.</summary>
internal static class TrialProject
{
    public static readonly string[] Names = ["east", "north", "south", "west"];

    /// <summary>With these, a job has two groups. They are on the roster only if they have a node.</summary>
    private static readonly string[] FurtherNames = ["coast", "hills"];

    private const string Schema = """
        {"fields": [{"name": "age", "type": "number"}, {"name": "dose", "type": "number"},
                    {"name": "died", "type": "string", "categories": ["no", "yes"]}], "target": "died"}
        """;

    private static readonly string[] Quick = ["election-window=0ms", "heartbeat=20s"];

    /// <summary>A function that declares nothing, as one needs not that takes only numbers.</summary>
    private static readonly MarkedFunction[] Marks =
    [
        new("ages", IsReleased: false, 0) { Parameters = [new("shift", ParameterKind.Numbers)] },
        new("copy", IsReleased: false, 0) { IsKept = true, Parameters = [] },
        new("keep", IsReleased: false, 0) { IsKept = true, Parameters = [new("shift", ParameterKind.Numbers)] },
    ];

    /// <summary>Starts a service and its nodes, with a roster. The project is not yet proposed.</summary>
    /// <param name="sites">The number of sites with a node.</param>
    /// <param name="policy">Every owner's policy.</param>
    /// <param name="hasRelativePaths">Whether the nodes get their tables' paths from the working directory.</param>
    public static async Task<HostedFederation> StartAsync(int sites = 3, OwnerPolicy? policy = null, bool hasRelativePaths = false)
    {
        string[] names = [.. Names.Concat(FurtherNames).Take(sites)];
        string[] roster = [.. Names.Union(names)];
        policy ??= new OwnerPolicy();
        var levels = policy.Levels ?? new Dictionary<string, ProtectionLevel> { [""] = ProtectionLevel.Strict };
        var settings = new HostedSettings
        {
            Sites = names,
            Roster = roster,
            Server = server => server with { HttpPort = 0 },
            Policy = policy with { Levels = levels },
            Data = path => HostedSettings.TableAt(hasRelativePaths ? Path.GetRelativePath(".", $"{path}.csv") : $"{path}.csv"),
            Node = host => host with { OwnFunctions = table => new SumOfAges(table!), OwnMarks = Marks },
        };
        var service = await HostedFederation.StartServiceAsync(settings);
        WriteTables(service.Folder, roster);
        service.StartAll();
        await service.UntilOnlineAsync();
        return service;
    }

    /// <summary>The ages of a site's 120 patients. Only north has one of 55.</summary>
    public static int[] AgesAt(string site) =>
        [.. Enumerable.Range(0, 120).Select(i => site == "north" && i == 0 ? 55 : 30 + (2 * (i % 29)))];

    private static void WriteTables(TemporaryFolder folder, string[] sites)
    {
        folder.Write("schema.json", Schema);
        var random = new Random(7);
        foreach (string name in sites)
        {
            var rows = AgesAt(name).Select(age => $"{age},{random.Next(1, 700)},{(random.Next(2) == 0 ? "no" : "yes")}");
            File.WriteAllLines(folder[$"{name}.csv"], ["age,dose,died", .. rows]);
        }
    }

    extension(HostedFederation service)
    {
        /// <summary>Proposes the project trial, and has every owner approve it.</summary>
        public async Task ApproveAsync(params string[] keys)
        {
            await service.ProposeAsync(keys);
            var requests = await service.PendingAsync(service.Sites.Length);
            Assert.All(requests, request => Assert.Equal(AskKind.Project, request.Approve()!.Ask.Kind));
        }

        public Task<JsonObject> ProposeAsync(params string[] keys)
        {
            string[] usual =
            [
                "name=trial",
                "purpose=A trial",
                $"sites={string.Join(',', service.Sites)}",
                $"schema={service.Folder["schema.json"]}",
            ];
            string[] set = [.. usual.Append("ends=2999-12-31").Concat(keys).SelectMany(key => new[] { "--set", key })];
            return ProjectCommand.Create().FactsAsync(["propose", .. set, .. service.Connection]);
        }

        /// <summary>Waits until the service shows this for the project at a site.</summary>
        public async Task UntilStandingAsync(string site, Func<JsonNode, bool> holds)
        {
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
            while (!holds(await StandingAsync()))
            {
                await pace.WaitForNextTickAsync(service.Stopping);
            }

            async Task<JsonNode> StandingAsync()
            {
                var project = await ProjectCommand.Create().FactsAsync(["show", "trial", .. service.Connection]);
                return project["standing"]!.AsArray().Single(standing => (string?)standing!["site"] == site)!;
            }
        }

        public Task StewardAsync(string site, params string[] arguments) =>
            NodeProjectCommand.Create().RunAsync(["trial", .. arguments, "--state", service.Folder[site]]);

        /// <summary>Submits a job in the project trial, unless the keys set another.</summary>
        public async Task<uint> SubmitAsync(params string[] keys)
        {
            var client = service.Client;
            using var project = await ProjectSubmission.PrepareAsync(() => client, path: null, ["project=trial", .. Quick, .. keys]);
            return (await client.SubmitAsync(JobFile.Read(null, project.Set), "job")).Number;
        }

        public async Task<string> AskAsync(params string[] keys) => await service.ResultAsync(await service.SubmitAsync(keys));

        /// <summary>Opens a job of site functions in the project.</summary>
        public Task<DriverSession> OpenAsync(params string[] keys)
        {
            var options = new DriverOptions(null, ["project=trial", .. Quick, .. keys])
            {
                Functions = new OwnFunctions(Marks, table => new SumOfAges(table!)),
            };
            return DriverSession.OpenAsync(options, service.Connect, service.Stopping);
        }

        public async Task<double> CallAsync(DriverSession session, double shift)
        {
            var request = new DriverRequest("ages", new MapValue { ["shift"] = ArrayValue.Of(shift) });
            return FunctionSites.NumberIn((await session.CallAsync(request, service.Stopping)).Value);
        }

        /// <summary>Keeps the shifted age as the column later, and whether it is above 60 as old. Returns the new schema's key.</summary>
        public async Task<string> KeepAsync(double shift, params string[] keys)
        {
            await using var session = await service.OpenAsync(keys);
            var request = new DriverRequest("keep", new MapValue { ["shift"] = ArrayValue.Of(shift) });
            var result = (MapValue)(await session.CallAsync(request, service.Stopping)).Value;
            string name = $"schema-{session.Job.Number}.json";
            service.Folder.Write(name, result.Text("schema"));
            return $"schema={service.Folder[name]}";
        }

        /// <summary>Corrects the dose of north's first patient.</summary>
        public void CorrectOnePatient()
        {
            string[] lines = File.ReadAllLines(service.Folder["north.csv"]);
            lines[1] = "55,777,no";
            File.WriteAllLines(service.Folder["next"], lines);
            File.Move(service.Folder["next"], service.Folder["north.csv"], overwrite: true);
        }
    }

    private sealed class SumOfAges(TableValue table) : ISiteFunctions
    {
        public Task<CallValue?> CallAsync(string function, bool isReleased, MapValue arguments, MapValue? labels, CancellationToken stop)
        {
            if (function == "copy")
            {
                var copies = table.Columns.Skip(1).Select(column => column with { Name = $"kept_{column.Name[^1]}" });
                return Task.FromResult<CallValue?>(new TableValue(table.Rows, [.. copies]));
            }

            double shift = ((double[])((ArrayValue)arguments["shift"]!).Elements)[0];
            if (function == "keep")
            {
                double[] later = Array.ConvertAll(table.Columns[0].Numbers, age => age + shift);
                var old = new ValueColumn("old", ColumnKind.Boolean) { Numbers = Array.ConvertAll(later, age => age > 60 ? 1.0 : 0) };
                return Task.FromResult<CallValue?>(new TableValue(table.Rows, [new("later", ColumnKind.Number) { Numbers = later }, old]));
            }

            return Task.FromResult<CallValue?>(FunctionSites.Number(table.Columns[0].Numbers.Sum(age => age + shift)));
        }
    }
}
