using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// Hosts the coordinator while this server is elected. Runs are coordinated as on a standalone server, but over a replicated journal.
/// Successive periods as coordinator never overlap.
/// </summary>
internal sealed class CoordinatorHost(
    ServerSettings settings,
    ClusterFiles files,
    ReplicatedFacts facts,
    Func<ClusterNote, Task> agree,
    TaskCompletionSource<Exception> fatal,
    Listener listener,
    TimeProvider clock
) : IDisposable
{
    private static readonly TimeSpan LookAround = TimeSpan.FromMilliseconds(50);

    /// <summary>Bounds a report update, because every log snapshot contains the latest one.</summary>
    private const int MaxNewsBytes = 16 * 1024;

    private readonly ILogger _logger = listener.Loggers.CreateLogger<CoordinatorHost>();
    private readonly CancellationTokenSource _stop = new();
    private CancellationTokenSource? _until;
    private Task _last = Task.CompletedTask;
    private TimeSpan _patience;
    private LiveRun? _finished;
    private bool _isFirstRun;

    /// <summary>Cancelled at shutdown, after which no new work starts.</summary>
    public CancellationToken Leaving => _stop.Token;

    /// <summary>Proposes a log entry and completes when it is committed.</summary>
    /// <exception cref="OperationCanceledException">Another server coordinates.</exception>
    public Task AgreeAsync(ClusterNote note) => agree(note);

    /// <summary>Whether a job's rounds may appear in the server's log.</summary>
    public bool MayLog(uint job) => listener.Current.Shows(job, caller: null);

    /// <summary>Records the coordinator's name; null for this server.</summary>
    public void Follows(string? name) => listener.Current.Coordinator = name;

    /// <summary>Starts coordinating, once the work of this server's previous period as coordinator has ended.</summary>
    public void Take(Func<CancellationToken, Task> serve)
    {
        listener.Current.Admission = facts.AdmitAsync;
        _until = new CancellationTokenSource();
        _last = ServeAsync(_last, serve, _until.Token);
    }

    /// <summary>Steps down and cancels all coordinator work.</summary>
    public void Leave()
    {
        listener.Current.Admission = null;
        _until?.Cancel();
        _until = null;
    }

    /// <summary>Lets the open round finish, and coordinates no other run.</summary>
    public Task StopAsync(TimeSpan patience)
    {
        _patience = patience;
        _stop.Cancel();
        listener.Current.Run?.Stop(patience);
        return _last;
    }

    /// <summary>
    /// Coordinates a run to its end. The run stays registered, to tell late nodes that it ended, until <see cref="Close"/> or the next run.
    /// </summary>
    /// <param name="job">The job's storage.</param>
    /// <param name="announced">The job as nodes are to see it.</param>
    /// <param name="progress">The progress to resume from.</param>
    /// <param name="observer">Receives the run's events.</param>
    /// <param name="stop">Stops the run gracefully.</param>
    /// <param name="whileElected">Aborts the run immediately.</param>
    /// <returns>The outcome, including whether an operator stopped the run.</returns>
    /// <exception cref="OperationCanceledException">Another server coordinates.</exception>
    public async Task<JobOutcome> CoordinateAsync(
        ReplicatedJob job,
        Job announced,
        RunProgress progress,
        IRunObserver observer,
        CancellationToken stop,
        CancellationToken whileElected
    )
    {
        if (MayLog(job.Number))
        {
            Log.TookOffice(_logger, progress.LastRound.Next);
        }

        var loaded = await LoadAsync(job, progress, stop, whileElected);
        var durable = new ClusterRun(job, progress.Run, files, agree);
        var held = announced with { Rules = announced.Rules with { Run = progress.Run }, Start = default };
        var run = new LiveRun(
            settings with
            {
                Folder = job.Folder,
            },
            held,
            durable,
            loaded,
            job.Report.And(observer, job.Job),
            listener,
            clock,
            facts
        );
        if (_isFirstRun && progress.LastRound.Value > 0)
        {
            var returning = new ReturningParties(run, held, progress, clock);
            run.Host.DelayEndFor(returning, () => Leaving.IsCancellationRequested, whileElected);
        }

        _isFirstRun = false;
        job.Report.Tell = news => TellOthers(job.Number, news);
        Close();
        listener.Current.Run = run;
        try
        {
            // Covers a shutdown that was requested before the run was registered.
            await using var late = Leaving.Register(() => run.Stop(_patience));
            var (succeeded, reason) = await run.RunAsync(stop, whileElected);
            _finished = run;
            return run.OutcomeOf(succeeded, reason);
        }
        catch
        {
            listener.Current.Run = null;
            run.Dispose();
            throw;
        }
    }

    /// <summary>Unregisters the run, so that nodes learn that none is coordinated here.</summary>
    public void Close()
    {
        listener.Current.Run = null;
        _finished?.Dispose();
        _finished = null;
    }

    public void Dispose()
    {
        Close();
        _stop.Dispose();
    }

    /// <summary>Replicates a report update, best effort: a failure loses only a row of the report.</summary>
    private void TellOthers(uint job, RunReport news)
    {
        byte[] report = news.ToJson();
        if (report.Length > MaxNewsBytes)
        {
            var shortRows = news.Rounds.Select(round => round with { Plot = null, Sampled = null });
            var shortened = news with { Rounds = [.. shortRows], Sites = null };
            report = shortened.ToJson();
        }

        _ = agree(
                new ClusterNote
                {
                    Fact = new RunFact
                    {
                        Reported = new ReportNews { Of = job, Report = ByteString.CopyFrom(report) },
                    },
                }
            )
            .ContinueWith(t => t.Exception, TaskScheduler.Default);
    }

    private async Task ServeAsync(Task earlier, Func<CancellationToken, Task> serve, CancellationToken whileElected)
    {
        await earlier;
        await Task.Yield();
        _isFirstRun = true;
        try
        {
            if (!Leaving.IsCancellationRequested)
            {
                await serve(whileElected);
            }
        }
        catch (OperationCanceledException) when (whileElected.IsCancellationRequested || Leaving.IsCancellationRequested)
        {
            Log.LeftOffice(_logger);
        }
        catch (Exception e)
        {
            fatal.TrySetResult(e);
        }
    }

    /// <summary>
    /// Retries until the latest files arrive. A reachable server has them, since the majority that acknowledged them overlaps the majority
    /// that elected this server.
    /// </summary>
    private async Task<RunProgress> LoadAsync(
        ReplicatedJob job,
        RunProgress progress,
        CancellationToken stop,
        CancellationToken whileElected
    )
    {
        while (true)
        {
            if (await files.LoadAsync(job, progress, whileElected) is { } loaded)
            {
                return loaded;
            }

            await Task.Delay(LookAround, clock, whileElected);
            if (stop.IsCancellationRequested)
            {
                throw new IOException("stopped while no reachable server had its last checkpoint");
            }
        }
    }
}
