using Microsoft.Extensions.Logging;

namespace DemoFl.Relay;

/// <summary>Reports damage in a server's folder.</summary>
internal static class DamageLog
{
    public static void JobFilesUnusable(ILogger logger, uint job, string reason) =>
        logger.Report(ServerCodes.JobFilesUnusable.Of($"job {job}", $"The files of job {job} cannot be used on this server: {reason}"));

    public static void LastNumberDamaged(ILogger logger, string path) =>
        logger.Report(ServerCodes.FileDamaged.Of(path, $"{path} is damaged. Job numbers continue after the newest job that still exists."));

    public static void TraceDamaged(ILogger logger, string path) =>
        logger.Report(ServerCodes.FileDamaged.Of(path, $"{path} is damaged. New jobs are not compared with that deleted job's sites."));

    public static void Repairing(ILogger logger, string path) =>
        logger.ReportAgain(ServerCodes.FileDamaged.Of(path, $"{path} is damaged. This server continues from the other servers' state."));
}
