using System.Text.Json;

namespace DemoFl.Coordinator.Reports;

/// <summary>
/// The additions to the report of a run under way, one on each line. Each is appended at once, whereas the report itself is rewritten
/// only once a second. The log is deleted when the run ends, so a resumed run finds it only after a crash.
/// </summary>
internal static class ReportLog
{
    public static string PathOf(string report) => $"{report}.log";

    /// <summary>The leading line break ends a line that a crash has torn.</summary>
    public static void Append(string report, RunReport addition) => File.AppendAllBytes(PathOf(report), [(byte)'\n', .. addition.ToJson()]);

    /// <summary>The stored report with the additions of its log; null if neither has anything.</summary>
    public static RunReport? Complete(RunReport? stored, string report)
    {
        var additions = Read(PathOf(report));
        if (stored is null && additions.TrueForAll(addition => addition.Rounds.Count == 0 && addition.Dropped.Count == 0))
        {
            return null;
        }

        return additions is [] ? stored : Merged(stored ?? new RunReport { Reason = RunReport.UnderWay }, additions);
    }

    /// <summary>Whether a crash has left the folder's report without a row of this committed round.</summary>
    public static bool HasLost(string folder, V1.RoundCommittedRecord commit)
    {
        if (!File.Exists(PathOf(Path.Combine(folder, RunReport.FileName))))
        {
            return false;
        }

        var report = RunReport.InFolder(folder) ?? new RunReport();
        bool isEvaluation = commit.History is { Evaluation: true };
        var reported = isEvaluation ? report.Evaluations.Select(row => row.Round) : report.Rounds.Select(row => row.Round);
        return !reported.Contains(commit.Round);
    }

    private static RunReport Merged(RunReport stored, List<RunReport> additions)
    {
        RunReport[] parts = [stored, .. additions];
        var dropped = new DroppedParties();
        dropped.Add(parts.SelectMany(part => part.Dropped));
        var rounds = parts.SelectMany(part => part.Rounds).Reverse().DistinctBy(row => row.Round);
        var evaluations = parts.SelectMany(part => part.Evaluations).Reverse().DistinctBy(row => row.Round);
        return stored.WithDiagnostics(additions.SelectMany(addition => addition.Findings)) with
        {
            Rounds = [.. rounds.OrderBy(row => row.Round)],
            Evaluations = [.. evaluations.OrderBy(row => row.Round)],
            Reorganisations = [.. parts.SelectMany(part => part.Reorganisations).Distinct()],
            Dropped = dropped.Rows,
            Guarantee = parts.LastOrDefault(part => part.Guarantee is not null)?.Guarantee,
            Sites = parts.LastOrDefault(part => part.Sites is not null)?.Sites,
            TestSet = parts.LastOrDefault(part => part.TestSet is not null)?.TestSet,
        };
    }

    private static List<RunReport> Read(string path)
    {
        List<RunReport> additions = [];
        try
        {
            using var file = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
            while (file.ReadLine() is { } line)
            {
                if (Parse(line) is { } addition)
                {
                    additions.Add(addition);
                }
            }
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            // The run has ended.
        }

        return additions;
    }

    /// <summary>Null for a torn line. A report that lacks rounds for it says so at its end.</summary>
    private static RunReport? Parse(string line)
    {
        try
        {
            return line is "" ? null : RunReport.Parse(System.Text.Encoding.UTF8.GetBytes(line));
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
