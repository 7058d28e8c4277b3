using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>Warns of a relative path in a job file that names different files in the working directory and beside the job file.</summary>
internal static class JobPaths
{
    public static void Warn(string? jobFile, IReadOnlyList<string> overrides)
    {
        try
        {
            DiagnosticSink.Report(Ambiguities(jobFile, overrides, CommandContext.Current.Folder));
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The job itself reports a file or value that it needs and cannot read.
        }
    }

    internal static IEnumerable<Diagnostic> Ambiguities(string? jobFile, IReadOnlyList<string> overrides, string workingDirectory)
    {
        if (jobFile is null || LengthOf(jobFile) == 0)
        {
            yield break;
        }

        string folder = Path.GetDirectoryName(Path.GetFullPath(jobFile))!;
        var written = JobFile.Peek(jobFile, []);
        var overridden = JobFile.Peek(null, overrides);
        var paths = JobInput.NamedBy(written).Select(named => (named.Input.Key, named.Path)).ToList();
        if (written.TryGetValue(CommonKeys.Data.Key, out string? data))
        {
            paths.Add((CommonKeys.Data.Key, data));
        }

        foreach (var (key, path) in paths.Where(named => !overridden.ContainsKey(named.Key)))
        {
            string place = key == CommonKeys.Data.Key ? Learning.Datasets.PlaceOf(path) ?? "" : path;
            string used = Path.Combine(workingDirectory, place);
            string beside = Path.Combine(folder, place);
            if (used != beside && Differ(used, beside))
            {
                yield return GeneralCodes.JobPathAmbiguous.Of(
                    key,
                    $"{key} is {used}, and not the different {beside} beside the job file. "
                        + $"To choose, write a full path, or give --set {key}=PATH."
                );
            }
        }
    }

    private static bool Differ(string first, string second)
    {
        if (LengthOf(first) == 0 || LengthOf(second) == 0)
        {
            return false;
        }

        return LengthOf(first) != LengthOf(second) || JobFolder.Describe("", first).Sha256 != JobFolder.Describe("", second).Sha256;
    }

    /// <summary>0 for a missing file, and for a pipe, which cannot be read twice.</summary>
    public static long LengthOf(string path)
    {
        var target = File.Exists(path) ? File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path) : null;
        return target is FileInfo { Exists: true } file ? file.Length : 0;
    }
}
