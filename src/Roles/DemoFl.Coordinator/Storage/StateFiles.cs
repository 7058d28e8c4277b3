using DemoFl.Learning;

namespace DemoFl.Coordinator.Storage;

/// <summary>The safetensors files of a round: its weights, and the server optimiser's state.</summary>
internal static class StateFiles
{
    public static Dictionary<string, string> MetadataOf(Job job, ulong round) => new(job.Facts) { ["round"] = $"{round}" };

    /// <exception cref="InvalidDataException">The file is missing, damaged, or another job's; the message names it.</exception>
    public static Blob ReadTensors(string path, ParameterLayout expected, string whose)
    {
        var (layout, values, _) = CheckpointFile.Load(path);
        return layout.SameAs(expected, out string difference)
            ? values
            : throw new InvalidDataException($"{path} does not fit {whose}: {difference}.");
    }
}
