namespace DemoFl.Jobs;

/// <summary>Every key of a job file with its default, range and meaning, in three forms.</summary>
internal static class JobReference
{
    /// <summary>Plain text, one line per key.</summary>
    public static string Text =>
        string.Concat(
            JobSettings.All.Select(s => $"{s.Key, -16} {ListedDefaults.Of(s) ?? ListedDefaults.Unset, -12} {s.Explained()} ({s.Range})\n")
        );

    /// <summary>The JSON schema of a job file, for editors and forms: docs/job.schema.json.</summary>
    public static string Schema => JobSchema.Write();

    /// <summary>The reference page, in Markdown.</summary>
    public static string Markdown => JobGuide.Write();
}
