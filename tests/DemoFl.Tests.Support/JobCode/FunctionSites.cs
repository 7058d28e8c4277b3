using DemoFl.Cli.Commands;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode.Tests;

/// <summary>Sites that offer a table to site functions. Each has the ages 1 to 20, times its number.</summary>
internal static class FunctionSites
{
    public static readonly string[] Names = ["east", "north", "south"];

    private const string Schema = """
        {"fields": [{"name": "id", "type": "string"}, {"name": "age", "type": "number"}, {"name": "secret", "type": "number"}],
         "primaryKey": "id"}
        """;

    /// <summary>Writes the tables, and starts a service. The test starts the nodes.</summary>
    public static Task<HostedFederation> StartAsync(TemporaryFolder folder)
    {
        foreach (var (index, name) in Names.Index())
        {
            folder.Write(
                $"{name}.csv",
                "id,age,secret\n" + string.Concat(Enumerable.Range(1, 20).Select(i => $"p{i},{i * (index + 1)},7\n"))
            );
        }

        folder.Write("schema.json", Schema);
        var settings = new HostedSettings
        {
            Folder = folder,
            Sites = Names,
            SharesFolders = true,
            Node = host => host with { TrainsUnasked = true, Allowed = ["functions"] },
        };
        return HostedFederation.StartServiceAsync(settings);
    }

    /// <summary>The option of a node whose functions are in this process.</summary>
    public static Func<NodeHost, NodeHost> WithFunctions(Func<string, TableValue?, CancellationToken, Task<CallValue?>> call) =>
        host => host with { OwnFunctions = table => new Own(table, call) };

    /// <summary>The option of a node that runs a job's code.</summary>
    public static Func<NodeHost, NodeHost> WithCode(CodeSettings code) => host => host with { Data = host.Data with { Code = code } };

    /// <summary>A call whose result is one float.</summary>
    public static CallRequest Summed(string function) => new(function, new MapValue(), ResultLayout.Of(Number(0), maxRows: 0));

    public static MapValue Number(double value) => new() { [""] = ArrayValue.Of(value) };

    public static double NumberIn(CallValue? value) => ((double[])((ArrayValue)((MapValue)value!)[""]!).Elements)[0];

    extension(HostedFederation federation)
    {
        /// <summary>Submits a job of site functions, and becomes its driver.</summary>
        public async Task<DrivenJob> OpenFunctionsAsync(params string[] keys)
        {
            string[] common = ["task=functions", $"schema={federation.Folder["schema.json"]}", "parties=3", "election-window=50ms"];
            var job = await federation.Client.SubmitAsync(JobFile.Read(null, [.. common, .. keys]), "pilot");
            return await federation.AttachAsync(job.Number);
        }

        public CallHistory CallsAt(string name) => CallHistory.In(federation.State, node => node == name)[^1];
    }

    private sealed class Own(TableValue? table, Func<string, TableValue?, CancellationToken, Task<CallValue?>> call) : ISiteFunctions
    {
        public Task<CallValue?> CallAsync(
            string function,
            bool isReleased,
            MapValue arguments,
            MapValue? labels,
            CancellationToken cancellation
        ) => call(function, table, cancellation);
    }
}
