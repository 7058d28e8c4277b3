namespace DemoFl.Protocol;

/// <summary>The digest of a run's fixed parties, from <see cref="NodeEffect.StoreParties"/>.</summary>
/// <param name="Digest">The digest.</param>
/// <param name="IsUncompared">Whether its job was not compared with others, such as a query.</param>
internal sealed record StoredDigest(Hash256 Digest, bool IsUncompared);

/// <summary>Selects the entries of an <see cref="ISiteRecord"/> with which a job is compared.</summary>
internal static class RecordedSets
{
    /// <summary>The sets of the queries, and one set for each training job.</summary>
    public static IEnumerable<SiteSet> In(ISiteRecord record) => record.Entries.GroupBy(entry => entry.Run).SelectMany(OfRun);

    /// <summary>
    /// The digests that count as known sets. An uncompared one must not: a server could fix any parties for a query, and then train with
    /// them without an approval.
    /// </summary>
    public static Hash256[] DigestsIn(ISiteRecord record) =>
        [.. record.Digests.Where(stored => !stored.IsUncompared).Select(stored => stored.Digest)];

    /// <summary>The server chooses run ids, so one id may have queries, invited sites and fixed parties. None hides another.</summary>
    private static List<SiteSet> OfRun(IEnumerable<SiteSet> run)
    {
        // A run that has logged only its preparation has no other set.
        if (run.All(entry => entry.Kind == SiteSetKind.Preparation))
        {
            return [.. run.Select(entry => new SiteSet(entry.Run, entry.Sites, SiteSetKind.Query, entry.KMin))];
        }

        List<SiteSet> sets = [.. run.Where(entry => entry.Kind == SiteSetKind.Query)];
        sets.AddRange(run.Where(entry => entry.Kind == SiteSetKind.Invited).TakeLast(1));
        sets.AddRange(run.Where(entry => entry.Kind == SiteSetKind.Fixed));
        return sets;
    }
}
