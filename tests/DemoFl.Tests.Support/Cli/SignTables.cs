using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>Nodes with the datasets trial, which they list, and registry. The sign of x decides whether a patient is ill.</summary>
internal static class SignTables
{
    public static readonly string[] Names = ["alice", "bob", "carol"];

    private const string Schema = """
        {"fields": [{"name": "x", "type": "number", "constraints": {"minimum": -100, "maximum": 100}},
                    {"name": "ill", "type": "string", "categories": ["no", "yes"]}], "target": "ill"}
        """;

    /// <summary>Starts a server without a queue. The test writes the tables and starts the nodes.</summary>
    public static Task<HostedFederation> StartAsync(
        TemporaryFolder folder,
        ITrustPolicy? trust = null,
        IdentityKey? key = null,
        bool follows = false,
        LogBook? log = null,
        X509Certificate2? certificate = null
    )
    {
        var settings = new HostedSettings
        {
            Folder = folder,
            Sites = Names,
            SharesFolders = true,
            Key = key,
            Log = log,
            Server = server =>
                server with
                {
                    Trust = trust ?? server.Trust,
                    Chain = certificate is null ? null : new(certificate),
                    Colleagues = follows ? [key!.PublicKey] : [],
                },
            Data = DatasetsAt,
            Node = host => host with { TrainsUnasked = true, KeepsModels = true, KeepsBook = false, Allowed = ["trees"] },
        };
        return HostedFederation.StartServerAsync(settings);
    }

    /// <summary>Makes an observer of alice's node alone.</summary>
    public static Action<string, NodeEvent> AtAlice(Action<NodeEvent> observe) =>
        (node, happened) =>
        {
            if (node == Names[0])
            {
                observe(happened);
            }
        };

    private static DataSettings DatasetsAt(string path)
    {
        string[] named = [$"trial={path}-trial.csv", $"registry={path}-registry.csv"];
        return new DataSettings(new Dictionary<string, string>(), new DataPartition(), 1).WithNamed(named, ["trial"]);
    }

    extension(HostedFederation federation)
    {
        /// <summary>Writes a dataset for each node, in which a patient is ill if x has the given sign.</summary>
        public void WriteTables(string dataset, int sign, string lastRow = "")
        {
            var folder = federation.Folder;
            string rows = string.Concat(Enumerable.Range(-50, 100).Select(x => $"{x},{(x * sign > 0 ? "yes" : "no")}\n"));
            Array.ForEach(Names, name => File.Move(folder.Write("new", $"x,ill\n{rows}{lastRow}"), folder[$"{name}-{dataset}.csv"], true));
        }

        /// <summary>Starts or resumes a job. Returns the folder of alice's model, or null if the job did not succeed.</summary>
        public async Task<string?> RunAsync(uint number, string keys)
        {
            var folder = federation.Folder;
            string[] common = [$"schema={folder.Write("schema.json", Schema)}", "parties=3", "heartbeat=10s", "election-window=50ms"];
            var job = JobFactory.Make(JobFile.Read(null, [.. common, .. keys.Split(' ')]));
            job = job with { Submission = new(number, Name: "pilot", Author: "ana") };
            return await federation.RunJobAsync(number, job) is { } run ? folder["state", "models", "alice", $"{run}"] : null;
        }

        /// <summary>The same, but suspends the job when a node sees this round end.</summary>
        public async Task<string?> RunUntilRoundAsync(uint number, string keys, ulong round)
        {
            federation.Observe = (_, happened) =>
            {
                if (happened is NodeEvent.RoundEnded ended && ended.Round.Value == round)
                {
                    federation.Suspend();
                }
            };
            string? model = await federation.RunAsync(number, keys);
            federation.Observe = null;
            return model;
        }
    }
}
