using System.CommandLine;

namespace DemoFl.Cli.Commands.Job;

/// <summary><c>demofl job</c>: what an operator does with a server that takes jobs.</summary>
internal static class JobCommand
{
    public static Command Create() => new("job", """
        Submit and manage jobs on a server started with `demofl server --service`.

        Examples:
          demofl job submit job.yaml --set rounds=20 --wait
          demofl job list
          demofl job logs 3
          demofl job download 3
        """)
    {
        JobSubmit.Create(),
        JobList.Create(),
        JobShow.Create(),
        JobStop.Create(),
        JobLogs.Create(),
        JobDownload.Create(),
        JobResume.Create(),
        JobRetry.Create(),
        JobDelete.Create(),
        JobCall.Create(),
        JobClose.Create(),
    };

    public static Option<bool> Wait() =>
        new("--wait") { Description = "Wait for the job, print its result, and exit with 1 unless it succeeded." };

    /// <summary>Which job.</summary>
    public static Argument<uint> Number() => new("NUMBER") { Description = "The job's number, as `demofl job list` shows it." };
}
