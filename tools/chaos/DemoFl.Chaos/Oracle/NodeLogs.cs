using DemoFl.Consent;

namespace DemoFl.Chaos.Oracle;

/// <summary>
/// The sites' own records of their updates. A site logs an update before it leaves, so logs that are read after the journal cover all of
/// its commits. Reads them once, at the first use.
/// </summary>
internal sealed class NodeLogs(ProcessGroup federation)
{
    private Dictionary<string, HashSet<ulong>> Sent => field ??= federation.Nodes.ToDictionary(site => site, Read);

    /// <summary>The rounds in which a site's update began to leave.</summary>
    public IEnumerable<ulong> RoundsSentBy(string site) => Sent[site];

    public IEnumerable<string> SendersOf(ulong round) => federation.Nodes.Where(site => Sent[site].Contains(round));

    private HashSet<ulong> Read(string site)
    {
        var lines = RecordReader.Read(OwnerFolder.PathOf(federation.KeyFolder, site)).Lines;
        var updates = lines.Where(line => line.Event == "vector" && line.Fields["purpose"] is null);
        return [.. updates.Select(line => (ulong)line.Fields["round"]!)];
    }
}
