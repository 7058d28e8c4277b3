using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>The job that a run folder was begun with, as a job file of its own: <c>begun-with.yaml</c>, every key written out.</summary>
internal static class JobRecord
{
    private const string FileName = "begun-with.yaml";

    private static readonly SettingsFile Form = new("job file", "run", JobFile.Read(path: null, []).Texts.Keys);

    /// <summary>Keeps the job of a run that has begun.</summary>
    public static void Write(string folder, JobValues job) => File.WriteAllText(
        Path.Combine(folder, FileName),
        "# The settings that this run started with. Written once, and compared when it resumes.\n"
        + string.Concat(job.Texts.Select(t => $"{t.Key}: '{t.Value.Replace("'", "''", StringComparison.Ordinal)}'\n")));

    /// <summary>When the run began; the folder's own time if it has no record.</summary>
    public static DateTime BeganAt(string folder) =>
        new FileInfo(Path.Combine(folder, FileName)) is { Exists: true } file ? file.LastWriteTimeUtc : Directory.GetCreationTimeUtc(folder);

    /// <summary>The values by key; none where there is no such file, or something else by its name.</summary>
    public static IReadOnlyDictionary<string, string> Read(string folder)
    {
        string path = Path.Combine(folder, FileName);
        if (!File.Exists(path))
        {
            return new Dictionary<string, string>();
        }

        try
        {
            return Form.Read(path, []).Where(e => e is { Texts: [_], IsList: false }).ToDictionary(e => e.Key, e => e.Texts![0]);
        }
        catch (SettingsException)
        {
            // The journal has the last word on what may go on; this file only lets the message name the key.
            return new Dictionary<string, string>();
        }
    }
}
