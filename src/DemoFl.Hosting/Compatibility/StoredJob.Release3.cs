using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Ledgers;
using DemoFl.Jobs;
using DemoFl.Learning;

namespace DemoFl.Hosting.Runs;

// A job's text does not say whether typed durations are converted, so a stored run follows its own model. Trees keep that in their state.
internal static partial class StoredJob
{
    private static JobValues WithStoredDurations(string folder, JobValues values)
    {
        string model = new CheckpointSeries(Path.Combine(folder, RunFiles.Checkpoints)).Newest?.Path
            ?? Path.Combine(folder, LedgerModel.FileName);
        string? task = values.HasSchema && File.Exists(model) ? OrNull(() => TaskIn(model)) : null;
        return task is not null && task == TableTask.HashedPartOf(task) ? values.WithDurationsInSeconds() : values;

        static string? TaskIn(string path) => CheckpointFile.Read(path).Metadata.GetValueOrDefault(TableTask.Fact);
    }
}
