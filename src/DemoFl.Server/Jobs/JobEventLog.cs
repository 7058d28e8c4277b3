using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;

namespace DemoFl.Relay.Jobs;

/// <summary>Appends to a job's event log, which has one JSON object per line. Thread-safe.</summary>
internal sealed class JobEventLog : IDisposable
{
    private const string RoundPrefix = """{"event":"round",""";
    private const string EndPrefix = """{"event":"finished",""";

    private readonly string _folder;

    public JobEventLog(string folder)
    {
        _folder = folder;
        var file = new FileStream(Path.Combine(folder, JobFolder.Events), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read);

        // Drop a line that a crash has torn.
        long end = file.Length;
        while (end > 0 && file.Seek(end - 1, SeekOrigin.Begin) >= 0 && file.ReadByte() != '\n')
        {
            end--;
        }

        file.SetLength(end);
        file.Position = end;
        Writer = TextWriter.Synchronized(new StreamWriter(file) { AutoFlush = true });
    }

    public TextWriter Writer { get; }

    /// <summary>The complete lines from a byte offset on, each with the offset after it.</summary>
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

            yield return (Encoding.UTF8.GetString(line.GetBuffer(), 0, (int)line.Length).TrimEnd('\r'), file.Position);
            line.SetLength(0);
        }
    }

    public void Write(string kind, JsonObject fields)
    {
        fields.Insert(0, "event", kind);
        Writer.WriteLine(fields.ToJsonString());
    }

    /// <summary>Marks the place at which a job continues, if the log ends with its earlier end.</summary>
    public void AddResumption()
    {
        var (last, _) = Read(Path.Combine(_folder, JobFolder.Events), 0).LastOrDefault();
        if (last?.StartsWith(EndPrefix, StringComparison.Ordinal) == true)
        {
            Write("jobResumed", []);
        }
    }

    /// <summary>Adds the rounds that other coordinators ran, from the report, which is replicated.</summary>
    public void AddMissedRounds()
    {
        try
        {
            var (last, _) = Read(Path.Combine(_folder, JobFolder.Events), 0)
                .LastOrDefault(l => l.Line.StartsWith(RoundPrefix, StringComparison.Ordinal));
            ulong logged = last is null ? 0 : JsonSerializer.Deserialize<ReportedRound>(last)!.Round;
            foreach (var round in RunReport.Read(Path.Combine(_folder, RunReport.FileName))?.Rounds.Where(r => r.Round > logged) ?? [])
            {
                Write("round", JsonSerializer.SerializeToNode(round)!.AsObject());
            }
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            // The run depends on neither file.
        }
    }

    public void Dispose() => Writer.Dispose();
}
