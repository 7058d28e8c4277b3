using DemoFl.Protocol;

namespace DemoFl.Relay.Audit;

/// <summary>Whether the audit of a run is as it was written.</summary>
/// <param name="First">The number of the oldest line that is there; those before it were in a file that has been replaced since.</param>
/// <param name="Last">The last line that is as it was written. Whoever keeps its hash elsewhere can tell later whether lines were cut off behind it.</param>
/// <param name="Loose">
/// Lines that nothing vouches for: those without a link, and pieces that a process left when it was killed or its disk was full.
/// </param>
/// <param name="Problem">The first line that was changed, taken out or put in, with its file and row; null when there is none.</param>
/// <param name="Holds">Whether there is a line with the hash that was asked for.</param>
internal sealed record AuditVerdict(long First, ChainLink Last, long Loose, string? Problem, bool Holds)
{
    /// <summary>Lines that are as they were written.</summary>
    public long Lines => Last.Number == 0 ? 0 : Last.Number - First + 1;
}
