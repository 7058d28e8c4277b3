using System.Collections.Immutable;

namespace DemoFl.Mesh.Consensus;

/// <summary>
/// Files that log entries refer to, such as models. A member acknowledges an entry only with its files on disk. Called from the consensus
/// loop; must return quickly.
/// </summary>
internal interface IAgreedFiles
{
    /// <summary>Whether all files of these entries are stored durably here.</summary>
    bool Has(ImmutableArray<LogEntry> entries);

    /// <summary>
    /// Fetches the missing files, unless a fetch is in progress, then calls <paramref name="done"/>. Unavailable files are left for the
    /// next attempt.
    /// </summary>
    /// <param name="entries">Entries not yet known to be committed.</param>
    /// <param name="first">The peer to try first, which should have all the files.</param>
    /// <param name="done">Called from any thread.</param>
    void Fetch(ImmutableArray<LogEntry> entries, NodeId first, Func<ValueTask> done);

    /// <summary>Whether all files needed to resume the run are stored durably here. If not, they are being fetched.</summary>
    bool HasLast(ConsensusSnapshot agreed);

    /// <summary>Likewise for the files of all applied entries, which a member needs before it acknowledges a membership change.</summary>
    bool HasAll(ConsensusSnapshot agreed) => HasLast(agreed);
}
