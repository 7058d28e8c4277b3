using DemoFl.Learning;
using DemoFl.Storage;

namespace DemoFl.Coordinator.Storage;

/// <summary>A job's state after a round, as a file: weights as safetensors, and any other state as it is.</summary>
internal static class StateFiles
{
    public static string ExtensionOf(Job job) => job.HasWeights ? CheckpointSeries.Tensors : CheckpointSeries.States;

    public static Dictionary<string, string> MetadataOf(Job job, ulong round) => new(job.Facts) { ["round"] = $"{round}" };

    /// <summary>Writes durably.</summary>
    public static void Write(Job job, string path, ModelSnapshot state, ulong round)
    {
        if (job.HasWeights)
        {
            CheckpointFile.Write(path, job.Parameters, () => state.Parameters, MetadataOf(job, round));
        }
        else
        {
            DurableFile.Write(path, state.Blob.WriteTo);
        }
    }

    /// <exception cref="InvalidDataException">The file is missing, damaged, or another job's; the message names it.</exception>
    public static ModelSnapshot Read(Job job, string path) =>
        job.HasWeights ? new ModelSnapshot(ReadTensors(path, job.Parameters, "the job's model"))
        : File.Exists(path) ? new ModelSnapshot(new SubjectState(File.ReadAllBytes(path)))
        : throw new InvalidDataException($"{path} is missing.");

    /// <inheritdoc cref="Read" path="/exception"/>
    public static Blob ReadTensors(string path, ParameterLayout expected, string whose)
    {
        var (layout, values, _) = CheckpointFile.Load(path);
        return layout.SameAs(expected, out string difference)
            ? values
            : throw new InvalidDataException($"{path} does not fit {whose}: {difference}.");
    }
}
