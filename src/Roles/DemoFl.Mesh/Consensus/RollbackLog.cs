using DemoFl.Wire.Logging;
using Microsoft.Extensions.Logging;

namespace DemoFl.Mesh.Consensus;

/// <summary>The report of a rollback, for every kind of Raft member.</summary>
internal static class RollbackLog
{
    public const string Readmitted = "caught up and readmitted: this member counts for majorities again";

    public static void Warn(ILogger logger, long stored, long acknowledged, string witness)
    {
        string text =
            $"This folder was rolled back: its log ends at entry {stored}, but it acknowledged entry {acknowledged} to {witness}. "
            + "It catches up now, and counts for no majority until the others readmit it. "
            + "Unless you restored an older copy, check the disk.";
        logger.Report(ServerCodes.RolledBack.Of(text));
    }
}
