using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Protocol;
using DemoFl.Sharing;
using DemoFl.Storage;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// A running server: relay, coordinator, journal. <see cref="StartAsync"/> listens; <see cref="Completion"/> ends with the run. Dispose stops.
/// </summary>
internal sealed class Server : IAsyncDisposable
{
    private readonly Listener _listener;
    private readonly RunFolder _folder;
    private readonly LiveRun _run;
    private readonly ReportFile _report;
    private readonly CancellationTokenSource _stop = new();
    private volatile bool _isStopped;

    private Server(
        Listener listener, RunFolder folder, LiveRun run, ReportFile report, bool hasModel, ReturningParties? returning, bool hadSucceeded)
    {
        (_listener, _folder, _run, _report, listener.Current.Run) = (listener, folder, run, report, run);
        if (returning is not null)
        {
            // A report says so only after the nodes have heard it, so nobody waits for a run that had succeeded.
            bool IsPointless() => IsStopped || _stop.IsCancellationRequested || (hadSucceeded && returning.Count == 0);
            run.Host.DelayEndFor(returning, IsPointless, CancellationToken.None);
        }

        Completion = RunAsync(hasModel);
    }

    /// <summary>Where nodes connect, as http or https URL with the real port.</summary>
    public Uri Address => _listener.Address;

    /// <summary>Where the HTTP/1.1 pages are, or null.</summary>
    public Uri? Pages => _listener.Pages;

    /// <summary>How the run ended. Faults when something durable could not be made so.</summary>
    public Task<(bool Succeeded, string Reason)> Completion { get; }

    /// <summary>Its operators have asked for the run's end.</summary>
    public bool IsStopped => _isStopped || _run.Window.IsEnded;

    /// <summary>The run's id.</summary>
    public RunId Run => _folder.Run;

    /// <summary>The newest checkpoint, or null before the first commit.</summary>
    public string? NewestCheckpoint => _folder.NewestCheckpoint;

    /// <summary>The best committed model and its round, or null before the first judged commit; final once <see cref="Completion"/> has ended.</summary>
    public (string Path, Round Round)? Best => _folder.Best is { Path: { } path, Round: { } round } ? (path, round) : null;

    /// <summary>Opens the run folder, listens, and starts gathering nodes.</summary>
    /// <exception cref="IOException">The folder or the port is not usable; the message says which and what to do.</exception>
    /// <exception cref="InvalidDataException">The folder's run is damaged or another job's.</exception>
    public static async Task<Server> StartAsync(
        ServerSettings settings, Job job, IRunObserver observer, Action<ILoggingBuilder> logging, TimeProvider? clock = null)
    {
        if (settings.Errors() is { Count: > 0 } errors)
        {
            throw new ArgumentException(string.Join(Environment.NewLine, errors), nameof(settings)).DueToInput();
        }

        var (folder, progress) = OpenFolder(settings, job);
        var run = job with { Rules = job.Rules with { Run = folder.Run }, Start = default };
        try
        {
            var time = clock ?? TimeProvider.System;
            settings = settings with { ExpectedNodes = job.Rules.MinimumNodes };
            var report = new ReportFile(settings.Folder, job.Settings, time);
            var observers = report.And(observer, job);
            var listener = await Listener.StartAsync(settings, folder.AuditPath, logging, time);
            var live = new LiveRun(settings, run, new JournaledRun(folder, run), progress, observers, listener, time);
            var returning = settings.Resume && !settings.IsLocalRun ? new ReturningParties(live, job, progress, TimeProvider.System) : null;
            return new Server(listener, folder, live, report, job.Definition.Task.HasModel, returning, report.HasSucceeded);
        }
        catch
        {
            if (settings.Resume)
            {
                folder.Dispose();
            }
            else
            {
                folder.Abandon();
            }

            throw;
        }
    }

    /// <summary>
    /// Asks for an orderly end: no other round opens, nodes are told to come back when the server does, the folder can be resumed. Probes hear at once that it is not
    /// ready.
    /// </summary>
    /// <param name="patience">For the open round to finish; it is given up then, and at once without.</param>
    public void Stop(TimeSpan patience = default)
    {
        _isStopped = true;
        _listener.Readiness.End();
        _run.Stop(patience);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(Completion);
        await _listener.DisposeAsync();
        _run.Dispose();
        _folder.Dispose();
        _stop.Dispose();
    }

    private async Task<(bool Succeeded, string Reason)> RunAsync(bool hasModel)
    {
        try
        {
            return await _report.UntilEndAsync(OutcomeAsync(), _folder);
        }
        finally
        {
            _listener.Readiness.End();
        }

        async Task<(bool, string)> OutcomeAsync()
        {
            var (succeeded, reason) = await _run.RunAsync(_stop.Token);
            if (!hasModel && !succeeded && !IsStopped && !_stop.IsCancellationRequested)
            {
                _folder.DiscardSums();
            }

            return (succeeded, reason);
        }
    }

    /// <summary>The run that a server begins, or goes on with.</summary>
    /// <inheritdoc cref="StartAsync" path="/exception"/>
    internal static (RunFolder Folder, RunProgress Progress) OpenFolder(ServerSettings settings, Job job)
    {
        var start = ModelSnapshot.StartOf(job);
        double clip = job.Rules.Encoding.Clip;
        var retention = new Retention { OlderCheckpoints = settings.OlderCheckpoints };
        if (settings.Resume)
        {
            return RunFolder.Resume(settings.Folder, job, start, retention);
        }

        var folder = RunFolder.Create(settings.Folder, job, start, clip, retention);
        var progress = new RunProgress(folder.Run, default, default, 0, start.Hash, new ClipState(clip, 0), null, start);
        return (folder, progress with { Moments = job.Definition.InitialMoments() });
    }
}
