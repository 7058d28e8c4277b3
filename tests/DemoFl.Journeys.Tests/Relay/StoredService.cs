using DemoFl.Coordinator.Reports;
using DemoFl.Identity;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;
using DemoFl.Reporting;
using DemoFl.Rounds.Reporting;
using DemoFl.V1;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>
/// The pages of a service that knows three finished jobs only from its folder, and queues others without running them. Each role's name
/// is also its token.
/// </summary>
internal sealed class StoredService : IJobDesk, IAsyncDisposable
{
    /// <summary>Makes a request count as remote.</summary>
    public static readonly KeyValuePair<string, string> ProxyHeader = new("Via", "1.1 proxy");

    private readonly IdentityKey _key = IdentityKey.Create();

    public TemporaryFolder Folder { get; } = new();

    public Listener Listener { get; private set; } = null!;

    public static async Task<StoredService> StartAsync()
    {
        var service = new StoredService();
        var folder = service.Folder;
        var result = new ResultTable(
            "means",
            "Means",
            ["column", "mean"],
            [
                ["<b>age</b>", 61.23456],
                ["rare", null],
            ]
        );
        var store = JobStore.Open(folder.Path);
        foreach (uint n in new uint[] { 1, 2, 3 })
        {
            var job = new JobEntry
            {
                Number = n,
                Name = $"<i>trial</i> {n}",
                Author = "alice",
                State = JobState.Succeeded,
                EndedUnixMs = 1,
            };
            store.Take(new JobEntry(job) { Settings = { ["batch"] = $"{16 * n}", ["parties"] = "3" } });
            new RunReport { Rounds = [new() { Accuracy = 0.1 }, new() { Accuracy = n / 4.0 }] }.Write(
                Path.Combine(store.FolderOf(n), "report.json")
            );
        }

        folder.Write("jobs/0002/model.json", "{}");
        var statistics = new TaskResult("Statistics", [result]);
        folder.Write("jobs/0003/result.json", statistics.ToJson("statistics").ToJsonString());
        folder.Write("jobs/0003/result.html", statistics.ToPage());
        var settings = RunningServer.Settings(folder.Path, service._key) with { HttpPort = 0, AdminToken = new(new string('t', 32)) };
        var reopened = JobStore.Open(folder.Path);
        service.Listener = await Listener.StartAsync(
            settings,
            folder["audit.jsonl"],
            _ => { },
            TimeProvider.System,
            services => services.AddSingleton(provider => JobsService.Create(reopened, service, provider))
        );
        service.Listener.Current.Jobs = new JobsView(reopened, _ => null) { Desk = service };
        service.Listener.Tokens.Replace([Token("alice", AccessRole.Analyst), Token("bob", AccessRole.Viewer)]);
        return service;
    }

    bool IJobDesk.IsDefault(string key, string value) => key == "parties";

    TreeOutline? IJobDesk.Tree(IReadOnlyDictionary<string, string> settings, string folder, int index) =>
        new(2, 1, [new($"age < {60 + index}", MissingIsYes: true, 1, 0), new(null, false, 0, -0.5f), new(null, false, 0, 0.25f)]);

    public Relay.Job Make(IReadOnlyDictionary<string, string> settings) => Rules.JobOf(Rules.Of(3, 1));

    public IRunObserver Observe(TextWriter events) => throw new NotSupportedException();

    public void Conclude(TextWriter events, JobOutcome outcome) { }

    public async ValueTask DisposeAsync()
    {
        await Listener.DisposeAsync();
        _key.Dispose();
        Folder.Dispose();
    }

    private static AccessToken Token(string name, AccessRole role) =>
        new()
        {
            Name = name,
            Role = role,
            Sha256 = TokenRules.HashOf(role.Name()),
        };
}
