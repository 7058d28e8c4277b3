using DemoFl.Learning;

namespace DemoFl.Coordinator.Compatibility;

/// <summary>Nodes up to release 3 report a failure with a coordinate, an epoch or an exception's type, and refer to their log.</summary>
internal static class Release3Reasons
{
    /// <summary>The fixed reason that a current node gives for the same failure. Other reasons are returned as they are.</summary>
    public static string Translate(string reason) =>
        reason.Split(" failed: ", 2) switch
        {
            [_, "the trainer did not deliver; this node's log says why"] => DropReasons.TrainerFailed,
            [var work, var why] when why.EndsWith("; this node's log says more", StringComparison.Ordinal) =>
                $"{work} {DropReasons.Unexpected}",
            [_, var why] when why.Contains(" is not finite", StringComparison.Ordinal) => DropReasons.NotFinite,
            _ => reason,
        };
}
