using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Runs;

/// <summary>Refuses a relative path in a job file that names different files in the working directory and beside the job file.</summary>
internal static class JobPaths
{
    /// <exception cref="SettingsException">A path is ambiguous.</exception>
    public static void Check(string? jobFile, IReadOnlyList<string> overrides)
    {
        string? ambiguity;
        try
        {
            ambiguity = Ambiguities(jobFile, overrides, CommandContext.Current.Folder).FirstOrDefault();
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The job itself reports a file or value that it needs and cannot read.
            return;
        }

        if (ambiguity is not null)
        {
            throw new SettingsException(ambiguity);
        }
    }

    internal static IEnumerable<string> Ambiguities(string? jobFile, IReadOnlyList<string> overrides, string workingDirectory)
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
                yield return $"{key} can mean {used}, or the different {beside} beside the job file. "
                    + $"To choose, write a full path, or give --set {key}=PATH.";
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
