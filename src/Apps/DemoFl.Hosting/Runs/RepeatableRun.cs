using DemoFl.Jobs;
using DemoFl.Storage;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// Decides whether a local run draws by the index of the training round (<see cref="Protocol.TrainingPlan.IsRepeatable"/>). A file in
/// its folder keeps the answer, so that a run resumes with the draws that it began with.
/// </summary>
internal static class RepeatableRun
{
    public static bool Decide(JobValues job, RunOptions options)
    {
        string marker = Path.Combine(options.Folder, "repeatable");
        if (!options.Resume)
        {
            Directory.CreateDirectory(options.Folder);
            File.Delete(marker);
            if (job.IsGiven(ModelKeys.Seed.Key) && job.Level() != Privacy.ProtectionLevel.Dp)
            {
                DurableFile.WriteShared(marker, file => file.Write("This run's seed fixes its shuffles and samples of parties.\n"u8));
            }
        }

        return File.Exists(marker);
    }
}
