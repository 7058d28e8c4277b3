using DemoFl.V1;

namespace DemoFl.Chaos.Oracle;

/// <summary>An institution's journal, read in the plainest way.</summary>
/// <param name="Log">The entries that are still in it, by index; none where there is no file.</param>
/// <param name="Committed">Up to here the institution knew them to be agreed when it wrote last.</param>
internal sealed record AgreementFile(SortedDictionary<ulong, LogEntry> Log, ulong Committed)
{
    /// <exception cref="InvalidDataException">The file is no journal.</exception>
    public static AgreementFile Read(string path)
    {
        var log = new SortedDictionary<ulong, LogEntry>();
        ulong committed = 0;
        foreach (var record in JournalFile.Read(path))
        {
            if (record.ConsensusSnapshot is { } snapshot)
            {
                log.Clear();
                committed = snapshot.Last?.Index ?? 0;
            }

            if (record.ConsensusSaved?.Log is { } change)
            {
                DropBehind(log, change.KeptUpTo);
                foreach (var entry in change.Appended)
                {
                    log.Add(entry.Position.Index, entry);
                }

                committed = Math.Max(committed, change.Committed);
            }
        }

        return new AgreementFile(log, committed);
    }

    private static void DropBehind(SortedDictionary<ulong, LogEntry> log, ulong last)
    {
        foreach (ulong index in log.Keys.Where(i => i > last).ToArray())
        {
            log.Remove(index);
        }
    }
}
