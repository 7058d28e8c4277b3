using DemoFl.Protocol;

namespace DemoFl.Chaos.Oracle;

/// <summary>Reads from a consensus member's file, independently of the product's logic, whether it counts towards quorums.</summary>
internal static class DiskFile
{
    /// <summary>
    /// Whether the member votes and acknowledges: its disk has an id that its log records as admitted (DESIGN section 8).
    /// </summary>
    /// <param name="path">The member's consensus log.</param>
    /// <param name="member">The member's id.</param>
    /// <exception cref="InvalidDataException">The file is not a journal.</exception>
    public static bool Counts(string path, NodeId member)
    {
        var records = JournalFile.Read(path);
        return records is [{ RunCreated.Disk: var disk }, ..]
            && records
                .LastOrDefault(r => r.ConsensusSaved?.Disks.Count > 0)
                ?.ConsensusSaved.Disks.Any(d => d.Disk == disk && new NodeId(new Hash256(d.Member.Span)) == member) == true;
    }
}
