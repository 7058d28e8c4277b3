using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Ledgers;
using DemoFl.Jobs;
using DemoFl.Learning;

namespace DemoFl.Hosting.Runs;

// A job's text says neither whether typed durations are converted nor whether persons are held out, so a stored run follows its own
// model. Trees keep the first in their state, and their parties remember the second.
internal static partial class StoredJob
{
    private static JobValues WithStoredNotes(string folder, JobValues values)
    {
        string model = new CheckpointSeries(Path.Combine(folder, RunFiles.Checkpoints)).Newest?.Path
            ?? Path.Combine(folder, LedgerModel.FileName);
        string? task = values.HasSchema && File.Exists(model) ? OrNull(() => TaskIn(model)) : null;
        if (task is null)
        {
            return values;
        }

        values = TableTask.HasDrawsNote(task) ? values : values.WithDrawsByRow();
        return TableTask.HasDurationsNote(task) ? values : values.WithDurationsInSeconds();

        static string? TaskIn(string path) => CheckpointFile.Read(path).Metadata.GetValueOrDefault(TableTask.Fact);
    }
}
