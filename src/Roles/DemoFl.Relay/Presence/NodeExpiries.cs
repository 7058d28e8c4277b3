using System.Collections.Concurrent;
using DemoFl.Coordinator.Reports;
using DemoFl.Identity;

namespace DemoFl.Relay.Presence;

/// <summary>The expiries of nodes' certificates and CAs. They outlast a connection, because an expiry ends it. Thread-safe.</summary>
internal sealed class NodeExpiries
{
    /// <summary>Without a roster, anyone can invent names.</summary>
    private const int MaxNodes = 10_000;

    private readonly ConcurrentDictionary<string, DateTimeOffset> _certificates = new();
    private readonly ConcurrentDictionary<string, DateTimeOffset> _authorities = new();

    public void NoteCertificate(string node, ReadOnlySpan<byte> chain) => Note(_certificates, node, CertificateExpiry.EndOf(chain));

    public void NoteAuthority(string node, uint endUnixSeconds) =>
        Note(_authorities, node, endUnixSeconds == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(endUnixSeconds));

    /// <summary>The earliest first. A node that stays away for long after an expiry counts as retired.</summary>
    public IEnumerable<CertificateExpiry> Of(Func<string, bool> isMember, DateTimeOffset now)
    {
        var all = Grouped(_certificates, CertificateExpiry.OfClient).Concat(Grouped(_authorities, CertificateExpiry.OfAuthority));
        return all.Where(expiry => now - expiry.End < expiry.Notice).OrderBy(expiry => expiry.End);

        IEnumerable<CertificateExpiry> Grouped(
            ConcurrentDictionary<string, DateTimeOffset> ends,
            Func<string, DateTimeOffset, CertificateExpiry> describe
        ) =>
            from node in ends
            where isMember(node.Key)
            group node.Key by node.Value into names
            select describe(Participation.Listed([.. names.Order(StringComparer.Ordinal)]), names.Key);
    }

    private static void Note(ConcurrentDictionary<string, DateTimeOffset> ends, string node, DateTimeOffset? end)
    {
        if (end is null)
        {
            ends.TryRemove(node, out _);
        }
        else if (ends.ContainsKey(node) || ends.Count < MaxNodes)
        {
            ends[node] = end.Value;
        }
    }
}
