using DemoFl.Coordinator.Reports;
using DemoFl.Trees;

namespace DemoFl.Hosting;

/// <summary>Exports a boosted-tree run's model in both XGBoost formats, even if the run was stopped early.</summary>
internal static class TreeModels
{
    /// <summary>Writes both files to the run folder and returns the JSON path. A checkpoint without trees is returned unchanged.</summary>
    /// <param name="checkpoint">The last committed checkpoint, in the run's <c>checkpoints</c> folder, or null.</param>
    public static string? Write(string? checkpoint)
    {
        if (checkpoint is null || !TreesFile.IsRun(checkpoint) || TreesFile.Read(checkpoint) is not { Trees.Length: > 0 } model)
        {
            return checkpoint;
        }

        string folder = Path.GetDirectoryName(Path.GetDirectoryName(Path.GetFullPath(checkpoint)))!;

        foreach (string name in new[] { TreesFile.Json, TreesFile.Binary })
        {
            Write(Path.Combine(folder, name), model);
        }

        string result = Path.Combine(folder, TreesFile.Json),
            report = Path.Combine(folder, RunReport.FileName);
        (RunReport.Read(report) is { } written ? written with { Checkpoint = result } : null)?.Write(report);
        return result;
    }

    /// <summary>Writes a model in the format given by the file extension.</summary>
    public static void Write(string path, BoostedTrees model) =>
        WholeFile.Write(path, stream => XgboostFile.Write(model, stream, XgboostFile.IsBinary(path)));
}
