using System.Security.Cryptography.X509Certificates;
using DemoFl.Consent;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Output;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;
using DemoFl.Relay.Presence;
using DemoFl.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>Nodes that stay, and a server whose jobs the test starts and suspends, in one process.</summary>
internal sealed class StandingFederation(TemporaryFolder folder, ServerSettings settings, Listener listener)
    : INodeObserver,
        IAsyncDisposable
{
    public static readonly string[] Names = ["alice", "bob", "carol"];
    public static readonly TimeSpan Patience = Timeouts.Hang;

    private const string Schema = """
        {"fields": [{"name": "x", "type": "number", "constraints": {"minimum": -100, "maximum": 100}},
                    {"name": "ill", "type": "string", "categories": ["no", "yes"]}], "target": "ill"}
        """;

    private readonly CancellationTokenSource _stop = new(Patience);
    private readonly List<Task> _nodes = [];

    public Uri Address => listener.Address;

    public CurrentRun Current => listener.Current;

    /// <summary>Suspends the job when a node sees this round end; 0 for never.</summary>
    public ulong SuspendAfter { get; set; }

    /// <summary>Whether the nodes compare the rows of their datasets, as the command's do.</summary>
    public bool ComparesDatasets { get; set; }

    /// <summary>The guarantee in the last job's report.</summary>
    public JobGuarantee? Guarantee { get; private set; }

    public static async Task<StandingFederation> StartAsync(
        TemporaryFolder folder,
        ITrustPolicy? trust = null,
        IdentityKey? key = null,
        bool follows = false,
        LogBook? log = null,
        X509Certificate2? certificate = null
    )
    {
        var settings = new ServerSettings
        {
            Key = key ?? IdentityKey.Create(),
            Trust = trust ?? new FirstUseTrust(),
            Folder = folder.Path,
            Port = 0,
            Chain = certificate is null ? null : new(certificate),
            Colleagues = follows ? [key!.PublicKey] : [],
        };
        return new(
            folder,
            settings,
            await Listener.StartAsync(settings, folder["audit.jsonl"], logging => log?.Configure(logging), TimeProvider.System)
        );
    }

    /// <summary>Writes a dataset for each node, in which a patient is ill if x has the given sign.</summary>
    public void WriteTables(string dataset, int sign, string lastRow = "")
    {
        string rows = string.Concat(Enumerable.Range(-50, 100).Select(x => $"{x},{(x * sign > 0 ? "yes" : "no")}\n"));
        Array.ForEach(Names, name => File.Move(folder.Write("new", $"x,ill\n{rows}{lastRow}"), folder[$"{name}-{dataset}.csv"], true));
    }

    /// <summary>Starts a node with the datasets trial, which it lists, and registry.</summary>
    public Task Start(string name, Func<NodeHost, NodeHost>? change = null, OwnerPolicy? policy = null)
    {
        _nodes.Add(RunNodeAsync());
        return _nodes[^1];

        async Task RunNodeAsync()
        {
            string[] named = [$"trial={folder[name]}-trial.csv", $"registry={folder[name]}-registry.csv"];
            var data = new DataSettings(new Dictionary<string, string>(), new DataPartition(), 1).WithNamed(named, ["trial"]);
            using var owner = new DataOwner(policy, folder["keys"], folder["state"])
            {
                Logs = ComparesDatasets ? data.LogsOf(name, folder["state"], _ => { }) : [],
            };
            var host = new NodeHost([listener.Address], name, owner, data, new FirstUseTrust(), this)
            {
                Stays = true,
                TrainsUnasked = true,
                KeepsModels = true,
                KeepsBook = false,
                Allowed = ["trees"],
                Messages = TextWriter.Null,
            };
            await (change?.Invoke(host) ?? host).RunAsync(NullLoggerFactory.Instance, _stop.Token);
        }
    }

    /// <summary>Starts or resumes a job. Returns the folder of alice's model, or null if the job did not succeed.</summary>
    public async Task<string?> RunAsync(uint number, string keys)
    {
        string[] common = [$"schema={folder.Write("schema.json", Schema)}", "parties=3", "heartbeat=10s", "election-window=50ms"];
        var job = JobFactory.Make(JobFile.Read(null, [.. common, .. keys.Split(' ')]));
        job = job with { Submission = new(number, Name: "pilot", Author: "ana") };
        var here = settings with { Folder = folder[$"{number}"], Resume = Directory.Exists(folder[$"{number}"]) };
        var (opened, progress) = Server.OpenFolder(here, job);
        using var files = opened;
        job = job with { Rules = job.Rules with { Run = files.Run } };
        var report = new ReportFile(here.Folder, job.Settings, TimeProvider.System);
        var events = report.And(new EventLines(TextWriter.Null));
        using var run = new LiveRun(here, job, new JournaledRun(files, job), progress, events, listener, TimeProvider.System);
        Current.Run = run;
        var (succeeded, _) = await report.UntilEndAsync(run.RunAsync(_stop.Token), files);
        Guarantee = RunReport.Read(Path.Combine(here.Folder, RunReport.FileName))?.Guarantee;
        Current.Run = null;
        SuspendAfter = 0;
        return succeeded ? folder["state", "models", "alice", $"{files.Run}"] : null;
    }

    /// <summary>Makes the server announce the jobs of a new queue. The test still runs them itself.</summary>
    public JobStore OpenQueue(string name)
    {
        var store = JobStore.Open(folder[name]);
        Current.Jobs = new JobsView(store, rounds: _ => null);
        Current.Run = null;
        return store;
    }

    /// <summary>Waits for a state that has no signal.</summary>
    public static async Task PollAsync(Func<bool> holds)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!holds())
        {
            await pace.WaitForNextTickAsync(patience.Token);
        }
    }

    public void Suspend() => Current.Run?.Stop(Patience);

    public async Task UntilAsync(Func<NodePresence, bool> holds)
    {
        for (var change = Current.Presence.Change; !holds(Current.Presence); change = Current.Presence.Change)
        {
            await change.WaitAsync(_stop.Token);
        }
    }

    /// <summary>Waits for alice's hold on a job, and returns its reason.</summary>
    public async Task<string> HoldAsync(uint job, V1.HoldKind kind)
    {
        V1.JobHold? hold = null;
        await UntilAsync(presence => (hold = presence.HoldsOf(job).FirstOrDefault(h => h.Name == "alice").Hold)?.Kind == kind);
        return hold!.Reason;
    }

    /// <summary>Called with each event of alice's node, before that node continues.</summary>
    public Action<NodeEvent> AtAlice { get; set; } = _ => { };

    public void On(string node, NodeEvent happened)
    {
        if (node == Names[0])
        {
            AtAlice(happened);
        }

        if (SuspendAfter > 0 && happened is NodeEvent.RoundEnded ended && ended.Round.Value == SuspendAfter)
        {
            Suspend();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_nodes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await listener.DisposeAsync();
        settings.Key.Dispose();
        _stop.Dispose();
    }
}
