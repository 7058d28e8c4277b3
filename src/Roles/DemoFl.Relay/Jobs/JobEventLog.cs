using System.Text;
using System.Text.Json;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;

namespace DemoFl.Relay.Jobs;

/// <summary>Appends to a job's event log, which has one JSON object with a checksum per line. Thread-safe.</summary>
internal sealed class JobEventLog : IDisposable
{
    private readonly string _folder;

    public JobEventLog(string folder)
    {
        _folder = folder;
        bool isTorn = false;
        var file = AppendedFile.Open(Path.Combine(folder, JobFolder.Events), stream =>
        {
            long end = AppendedFile.LengthOfLines(stream);
            isTorn = end < stream.Length;
            return end;
        });
        Writer = TextWriter.Synchronized(new ChecksumWriter(file));
        try
        {
            if (isTorn)
            {
                Writer.WriteLine(WarningAt(file.Length));
            }
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public TextWriter Writer { get; }

    /// <summary>The complete lines from a byte offset on, each with the offset after it. A warning replaces a damaged one.</summary>
    public static IEnumerable<(string Line, long End)> Read(string path, long offset)
    {
        if (!File.Exists(path))
        {
            yield break;
        }

        using var file = JobFolder.OpenRead(path);
        using var line = new MemoryStream();
        file.Position = offset;
        for (int next; (next = file.ReadByte()) >= 0; )
        {
            if (next != '\n')
            {
                line.WriteByte((byte)next);
                continue;
            }

            string? json = JsonChecksum.Verify(Encoding.UTF8.GetString(line.GetBuffer(), 0, (int)line.Length).TrimEnd('\r'));
            yield return (json is not null && IsJson(json) ? json : WarningAt(file.Position - line.Length - 1), file.Position);
            line.SetLength(0);
        }
    }

    public void Write(RunLine line) => Writer.WriteLine(line.ToJson());

    /// <summary>Marks the place at which a job continues, if the log ends with its earlier end.</summary>
    public void AddResumption()
    {
        var (last, _) = Read(Path.Combine(_folder, JobFolder.Events), 0).LastOrDefault();
        if (last is not null && RunLine.Parse(last) is RunLine.Finished)
        {
            Write(new RunLine.JobResumed());
        }
    }

    /// <summary>Adds other coordinators' rounds and diagnostics from the report, which is replicated.</summary>
    public void AddMissedRounds()
    {
        try
        {
            var events = Read(Path.Combine(_folder, JobFolder.Events), 0).Select(read => RunLine.Parse(read.Line));
            ulong logged = events.OfType<RunLine.RoundCommitted>().LastOrDefault()?.Row.Round ?? 0;
            var report = RunReport.Read(Path.Combine(_folder, RunReport.FileName)) ?? new RunReport();
            foreach (var round in report.Rounds.Where(r => r.Round > logged))
            {
                Write(new RunLine.RoundCommitted(round));
            }

            var known = events.Select(RunLine.DiagnosticOf).OfType<Diagnostic>().Select(diagnostic => diagnostic.Key).ToHashSet();
            foreach (var diagnostic in report.Findings.Where(diagnostic => !known.Contains(diagnostic.Key)))
            {
                Write(RunLine.Of(diagnostic));
            }
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            // The run depends on neither file.
        }
    }

    public void Dispose() => Writer.Dispose();

    private static string WarningAt(long offset)
    {
        string text = $"{JobFolder.Events} is damaged at byte {offset}, so events may be missing here";
        return RunLine.Of(TrainingCodes.EventLogDamaged.Of($"byte {offset}", text)).ToJson();
    }

    private static bool IsJson(string line)
    {
        try
        {
            JsonDocument.Parse(line).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Passes on whole lines, each with its checksum, until the job has ended here or at another server.</summary>
    private sealed class ChecksumWriter(AppendedFile file) : TextWriter
    {
        private readonly StringBuilder _line = new();
        private bool _isClosed;

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            if (_isClosed)
            {
                return;
            }

            if (value != '\n')
            {
                _line.Append(value);
                return;
            }

            string line = _line.ToString().TrimEnd('\r');
            _line.Clear();
            file.Append(Encoding.GetBytes($"{(line.EndsWith('}') ? JsonChecksum.Add(line) : line)}\n"), durable: false);
        }

        protected override void Dispose(bool disposing)
        {
            _isClosed = true;
            file.Dispose();
            base.Dispose(disposing);
        }
    }
}
