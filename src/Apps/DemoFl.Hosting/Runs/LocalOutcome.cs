using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>Reads a local run's events and its hosts' diagnostics, and concludes the run, for either launcher. Thread-safe.</summary>
internal sealed class LocalOutcome(JobValues job, RunOptions options)
{
    /// <summary>The diagnostics that are not among the server's events. Those of the job file come before the run.</summary>
    private readonly List<Diagnostic> _ofHosts = [.. DiagnosticSink.Current?.OfJob ?? []];
    private volatile RunLine.Finished? _end;
    private volatile string? _lastRefusal;

    public StallWatchdog Watchdog { get; } = new(job.Parties, CommandContext.Current.Clock);

    public PartyLabels Labels { get; } = new(options.Parties);

    public NodeNames Names { get; set; } = NodeNames.None;

    /// <summary>The server's last event; null until it comes.</summary>
    public RunLine.Finished? End => _end;

    /// <summary>The details of the latest party's failure, of which the server got only a category; empty if none has failed.</summary>
    public string LastFailure
    {
        get
        {
            lock (_ofHosts)
            {
                return _ofHosts.FindLast(diagnostic => diagnostic.Is(NodeCodes.AnswerFailed))?.Text ?? "";
            }
        }
    }

    /// <summary>Takes an event of the server, and returns whether it concerns the user.</summary>
    public bool Take(RunLine happened)
    {
        Watchdog.On(happened);
        switch (happened)
        {
            case RunLine.WaitingForCandidates { Reason: not null }:
                // This run starts the candidates itself. The watchdog reports a wait that lasts.
                return false;
            case RunLine.Refused refused:
                _lastRefusal = refused.Final ? null : $"{Names.Show(refused.Node)}: {refused.Reason}";
                break;
            case RunLine.Dropped { Declined: false } dropped:
                _lastRefusal = $"{dropped.Name}: {dropped.Reason}";
                break;
            case RunLine.Finished finished:
                _end = finished;
                break;
        }

        return true;
    }

    /// <summary>Takes a diagnostic from the sink of the server, a node or a trainer, and returns whether it is new.</summary>
    public bool Take(Diagnostic diagnostic)
    {
        lock (_ofHosts)
        {
            if (_ofHosts.Exists(known => known.Key == diagnostic.Key))
            {
                return false;
            }

            _ofHosts.Add(diagnostic);
            return true;
        }
    }

    /// <summary>Completes the server's report. A report gets passed on, so it takes only the analyst's diagnostics.</summary>
    /// <param name="exitCode">The server's, or that of an interruption.</param>
    public RunResult Conclude(int exitCode)
    {
        var report = RunReport.Read(Path.Combine(options.Folder, RunReport.FileName)) ?? new RunReport { Job = job.Texts };
        lock (_ofHosts)
        {
            report = report.WithDiagnostics(_ofHosts.Where(diagnostic => diagnostic.Audience == DiagnosticAudience.Analyst));
        }

        report = report with { Succeeded = exitCode == ExitCode.Success, Reason = ReasonOf(exitCode), Checkpoint = _end?.Checkpoint };
        return new RunResult(exitCode, report, options.Folder) { LastFailure = LastFailure };
    }

    private string ReasonOf(int exitCode) =>
        exitCode switch
        {
            ExitCode.Interrupted => "interrupted",
            ExitCode.Failed when _lastRefusal is not null => $"{_end?.Reason}; the last to sit out was {_lastRefusal}",
            _ => _end?.Reason ?? "",
        };
}
