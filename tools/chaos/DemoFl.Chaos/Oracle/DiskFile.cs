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
        if (records is not [{ RunCreated.Disk: var disk }, ..])
        {
            return false;
        }

        var newest = records.LastOrDefault(record => record.ConsensusSaved?.Disks.Count > 0);
        if (newest is null)
        {
            return false;
        }

        var admissions = newest.ConsensusSaved.Disks.Where(admitted => admitted.Disk == disk);
        return admissions.Any(admitted => new NodeId(new Hash256(admitted.Member.Span)) == member);
    }
}
