using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;
using DemoFl.Relay.Cluster;

namespace DemoFl.Cli.Output;

/// <summary>Tells an institution's operator at the start how its run differs from one with a server.</summary>
internal static class InstitutionNotes
{
    public static IEnumerable<string> Of(JobValues values, Relay.Job job)
    {
        if (Math.Max(values.Leaders, job.Rules.KMin) >= values.Parties)
        {
            yield return $"The job's leaders or k-min need all {values.Parties} institutions, so the run waits while one is down.";
        }

        if (job.Table is not null && job.Definition.HasWeights)
        {
            yield return "Institutions skip the final federated evaluation. Use `demofl model evaluate --split test` on your own table.";
        }
    }

    /// <summary>The warning for <c>--begin-with-majority</c> once a round is committed, or null.</summary>
    public static Diagnostic? OfMajorityStart(string folder)
    {
        var checkpoints = new DirectoryInfo(Path.Combine(folder, RunFiles.Checkpoints));
        return checkpoints.Exists && checkpoints.EnumerateFiles().Any() ? ClusterWarnings.MajorityStart : null;
    }
}
