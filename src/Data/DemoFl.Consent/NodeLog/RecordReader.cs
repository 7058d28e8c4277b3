using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>
/// Reads a record, also while a node writes it, and checks its chain: every line as it was written, in its order, none missing between the first
/// and the last. Lines cut off at the end leave no trace; keep the last line's hash elsewhere to see them.
/// </summary>
internal static class RecordReader
{
    /// <summary>The whole record; lines that are damaged are left out and named.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static RecordContent Read(string folder)
    {
        var lines = new List<RecordLine>();
        var problems = new List<string>();
        int torn = 0;
        foreach (string file in Directory.Exists(folder) ? RecordFiles.In(folder) : [])
        {
            // Only the newest file is ever written to, and so may end in half a line.
            if (torn > 0)
            {
                problems.Add($"{file}: the file before this one ends in {torn} bytes that are no line");
            }

            var written = LineFile.Read(file);
            foreach (var (row, line) in written.Lines.Index())
            {
                Take(RecordLine.Parse(line.Span), $"{file}:{row + 1}", lines, problems);
            }

            // A line that is being written, or was when the process died.
            torn = written.Rest.Length;
        }

        return new RecordContent(lines, problems, torn);
    }

    private static void Take(RecordLine? line, string place, List<RecordLine> lines, List<string> problems)
    {
        if (line is null)
        {
            problems.Add($"{place}: this is no line of a record");
            return;
        }

        var before = lines.Count == 0 ? default : lines[^1].Link;
        if (before.Objection(line.Number, line.Previous) is { } objection)
        {
            problems.Add($"{place}: {objection}");
        }

        lines.Add(line);
    }
}
