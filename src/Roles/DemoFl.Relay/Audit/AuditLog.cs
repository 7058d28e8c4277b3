using DemoFl.Coordinator.Sessions;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Audit;

/// <summary>
/// Where the server says what it refused, whom it dropped and whom it let in: a log line and a line of the audit file, by one call. Too many of them become
/// a count. Thread-safe; never throws for a file that cannot be written, since nobody may stop the server by filling its disk.
/// </summary>
internal sealed class AuditLog : IDisposable
{
    /// <summary>How often what was only counted is written.</summary>
    public static readonly TimeSpan SummaryPeriod = TimeSpan.FromMinutes(1);

    /// <summary>Admissions that have lines of their own at once; as many come back in <see cref="AuditThrottle.Refill"/>.</summary>
    private const int AdmissionBurst = 10_000;

    private readonly Lock _gate = new();
    private readonly AuditThrottle _throttle = new(AuditThrottle.AddressBurst, AuditThrottle.TotalBurst, AuditThrottle.MaxAddresses);

    /// <summary>By node, and for whole federations that join at once: who was let in must not use up the lines of who was not.</summary>
    private readonly AuditThrottle _admissions = new(AuditThrottle.AddressBurst, AdmissionBurst, AdmissionBurst);

    private readonly AuditChain _file;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly DiagnosticSink? _sink = DiagnosticSink.Current;
    private readonly long _started;
    private readonly ITimer _summaries;
    private long _lost;
    private bool _disposed;

    public AuditLog(AuditFile file, TimeProvider clock, ILogger<AuditLog> logger)
    {
        (_file, _clock, _logger, _started) = (new AuditChain(file), clock, logger, clock.GetTimestamp());
        _summaries = clock.CreateTimer(static log => ((AuditLog)log!).Summarise(), this, SummaryPeriod, SummaryPeriod);
        try
        {
            _file.Open();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The first line tries again, and reports the failure.
        }
    }

    /// <summary>Records what happened, at the time of the call.</summary>
    /// <param name="happened">What happened.</param>
    /// <param name="address">The peer's address without its port, by which events are limited.</param>
    public void Record(in AuditEvent happened, string address)
    {
        lock (_gate)
        {
            if (_disposed || !_throttle.Admit(address, happened.Kind, _clock.GetElapsedTime(_started)))
            {
                return;
            }

            Write(AuditLine.Of(_clock.GetUtcNow(), happened));
        }

        // Printable: a peer's text must not forge lines of the log.
        string who = happened.Session?.ToString() ?? "somebody";
        string what = AuditText.Printable(happened.What);
        string reason = AuditText.Printable(happened.Reason);
        var level = happened.IsExpected ? LogLevel.Information : LogLevel.Warning;
        Log.Refused(_logger, level, what, who, happened.Peer, happened.Kind, reason);
    }

    /// <summary>Records a user's action. Not rate-limited: a flood of refusals must not hide it.</summary>
    public void RecordAction(AuditedAction action)
    {
        lock (_gate)
        {
            if (!_disposed)
            {
                Write(AuditLine.Of(_clock.GetUtcNow(), action));
            }
        }

        string description = AuditText.Printable(action.Description);
        Log.Operated(_logger, action.User, action.Action, description);
    }

    /// <summary>Records that a node was let in, at the time of the call. The log says so elsewhere.</summary>
    public void RecordAdmission(Session session, string what)
    {
        lock (_gate)
        {
            if (!_disposed && _admissions.Admit(session.ToString(), AuditKind.Admitted, _clock.GetElapsedTime(_started)))
            {
                Write(AuditLine.Of(_clock.GetUtcNow(), new AuditEvent(AuditKind.Admitted, session.From.Peer, session, what, "")));
            }
        }
    }

    /// <summary>Writes what has been counted, and closes the file.</summary>
    public void Dispose()
    {
        _summaries.Dispose();
        lock (_gate)
        {
            if (!_disposed)
            {
                WriteCounted();
                _disposed = true;
                _file.Dispose();
            }
        }
    }

    private void Summarise()
    {
        lock (_gate)
        {
            if (!_disposed)
            {
                WriteCounted();
            }
        }
    }

    private void WriteCounted()
    {
        var now = _clock.GetElapsedTime(_started);
        foreach (var (address, kind, count) in _throttle.TakeCounted(now).Concat(_admissions.TakeCounted(now)))
        {
            Write(AuditLine.More(_clock.GetUtcNow(), kind, address, count));
        }
    }

    private void Write(byte[] line)
    {
        // A connection that is refused before its first request has no sink.
        DiagnosticSink.Current ??= _sink;
        try
        {
            if (_lost > 0)
            {
                _file.Append(AuditLine.More(_clock.GetUtcNow(), AuditKind.LinesLost, peer: "", _lost));
                Log.AuditResumed(_logger, _lost);
                _lost = 0;
            }

            _file.Append(line);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (_lost++ == 0)
            {
                string problem = $"The audit file cannot be written, and lines are lost until it can: {e.Message}";
                _logger.ReportAgain(ServerCodes.AuditUnwritable.Of(problem));
            }
        }
    }
}
