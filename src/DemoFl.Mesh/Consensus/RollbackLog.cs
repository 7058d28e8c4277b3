using Microsoft.Extensions.Logging;

namespace DemoFl.Mesh.Consensus;

/// <summary>The report of a rollback, for every kind of Raft member.</summary>
internal static partial class RollbackLog
{
    public const string Readmitted = "caught up and readmitted: this member counts for majorities again";

    [LoggerMessage(
        208,
        LogLevel.Warning,
        "This folder was rolled back: its log ends at entry {Stored}, but it acknowledged entry {Acknowledged} to {Witness}. "
            + "It catches up now, and counts for no majority until the others readmit it. Unless you restored an older copy, check the disk."
    )]
    public static partial void Warn(ILogger logger, long stored, long acknowledged, string witness);
}
