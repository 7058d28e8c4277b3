using DemoFl.Storage;

namespace DemoFl.Coordinator.Reports;

/// <summary>Reads a run's report, and writes it at a limited rate. A failed write never fails the run. Thread-safe.</summary>
internal sealed class ReportDisk(string path, TimeProvider clock)
{
    /// <summary>Minimum interval between writes: rewriting a long report after every fast round would saturate the disk.</summary>
    private static readonly TimeSpan WriteInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Lock _writing = new();
    private long? _written;

    /// <summary>The source of the pending write; null for none.</summary>
    private Func<RunReport>? _due;

    /// <summary>The stored report, or an empty one.</summary>
    public RunReport Read()
    {
        try
        {
            return RunReport.Read(path) ?? new RunReport();
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // Keep the unreadable file for inspection.
            Try(() => FileRename.Move(path, $"{path}.unreadable", overwrite: true));
            var damage = TrainingCodes.ReportDamaged.Of($"{RunReport.FileName} is damaged or unreadable, so earlier rounds are missing.");
            return new RunReport().WithDiagnostics([damage]);
        }
    }

    /// <summary>Replaces an unreadable report by one that says so.</summary>
    public void Repair()
    {
        if (File.Exists(path) && Read() is var report && !File.Exists(path))
        {
            Write(() => report);
        }
    }

    /// <summary>Appends an addition to the <see cref="ReportLog"/>, where it outlives a crash of this process.</summary>
    public void Append(RunReport addition) => Try(() => ReportLog.Append(path, addition));

    /// <summary>Writes the report of a run that has ended, which then needs no log.</summary>
    public void WriteLast(Func<RunReport> report)
    {
        if (Write(report))
        {
            Try(() => File.Delete(ReportLog.PathOf(path)));
        }
    }

    /// <summary>Writes on the thread pool, so that the run does not wait.</summary>
    public void WriteSoon(Func<RunReport> report)
    {
        lock (_gate)
        {
            if (_due is null)
            {
                _due = report;
                var rest = _written is { } last ? WriteInterval - clock.GetElapsedTime(last) : TimeSpan.Zero;
                _ = FlushAsync(rest > TimeSpan.Zero ? rest : TimeSpan.Zero);
            }
        }
    }

    /// <summary>Completes a pending write, and otherwise does nothing: once the run ends, this process no longer owns the folder.</summary>
    public void Flush() => Write(report: null);

    /// <summary>Writes now; for null, only if a write is pending. Returns whether it has written.</summary>
    public bool Write(Func<RunReport>? report)
    {
        lock (_writing)
        {
            lock (_gate)
            {
                report ??= _due;
                if (report is null)
                {
                    return false;
                }

                _due = null;
                _written = clock.GetTimestamp();
            }

            var latest = report();
            return Try(() => latest.Write(path));
        }
    }

    private async Task FlushAsync(TimeSpan pause)
    {
        await Task.Delay(pause, clock).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Flush();
    }

    private static bool Try(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The journal is on the same disk and reports failures that affect the run.
            return false;
        }
    }
}
