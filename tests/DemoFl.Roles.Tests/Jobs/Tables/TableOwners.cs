using DemoFl.Coordinator.Reports;
using DemoFl.Node;

namespace DemoFl.Jobs.Tests;

/// <summary>Three owners of synthetic rows, sorted by the target: with classes, the first two hold only the common one.</summary>
internal sealed class TableOwners : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly SemaphoreSlim _turns = new(2);

    /// <param name="classes">2 or 3; 0 for a numeric target.</param>
    public TableOwners(int classes) => PooledFit.WriteTables(_folder, classes);

    /// <summary>Called once the server listens, before the owners join.</summary>
    public Func<Federation, Task> Started { get; set; } = _ => Task.CompletedTask;

    public string ReportPath => _folder["run", RunReport.FileName];

    /// <summary>Trains a linear model, resuming the run of any earlier call.</summary>
    public async Task<RunReport> RunAsync(params string[] settings)
    {
        await using var federation = await StartAsync(settings);
        await Started(federation);
        federation.JoinAll(
            Enumerable
                .Range(0, 3)
                .Select(owner => new TableTrainer(
                    $"n-{owner}",
                    terms => Datasets.Load($"csv:{_folder[$"{owner}.csv"]},test=0", terms.Table!, DatasetLimits.None),
                    _turns
                )),
            (options, owner) => options with { Key = Identity.IdentityKey.LoadOrCreate(_folder[$"{owner}.key"]) }
        );
        await federation.CompleteAsync();
        return RunReport.Read(ReportPath)!;
    }

    /// <summary>Resumes the run, and stops it before any owner has joined.</summary>
    public async Task StartAndStopAsync()
    {
        await using var federation = await StartAsync([]);
        federation.Server.Stop();
        await federation.Server.Completion;
    }

    /// <summary>Removes the last rows of the first owner.</summary>
    public void RemoveRows(int count) => File.WriteAllLines(_folder["0.csv"], File.ReadAllLines(_folder["0.csv"])[..^count]);

    public void Dispose()
    {
        _turns.Dispose();
        _folder.Dispose();
    }

    private Task<Federation> StartAsync(string[] settings)
    {
        string[] usual = [$"schema={_folder["schema.json"]}", "model=linear", "parties=3", "election-window=0ms", "heartbeat=30s"];
        var job = JobFactory.Make(JobFile.Read(null, [.. usual, .. settings]));
        string run = _folder["run"];
        return Federation.StartAsync(job, s => s with { Folder = run, Resume = Directory.Exists(run) });
    }
}
