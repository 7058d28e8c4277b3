namespace DemoFl.Protocol;

/// <summary>Recovers the names of a run's sites from its journal's <see cref="PartyRecord"/>, after a crash or a failover.</summary>
internal static class SummedSites
{
    /// <summary>The sites of a run's sums so far; null if they are unknown.</summary>
    /// <param name="reported">The sites in the run's report; null if that is lost.</param>
    /// <param name="reportedRounds">The number of rounds in the report, which may lack the last ones.</param>
    /// <param name="committedRounds">The number of rounds in the journal.</param>
    /// <param name="record">The journal's record, or null.</param>
    public static string[]? Of(string[]? reported, int reportedRounds, int committedRounds, PartyRecord? record)
    {
        if (record is null || reportedRounds >= committedRounds)
        {
            return reported;
        }

        // The journal stops following the parties once they are sampled individually.
        if (reported is null && record.IsSampledIndividually)
        {
            return null;
        }

        var summed = record.Parties.Where(party => record.IsFixed || party.Cell > 0);
        return [.. summed.Select(party => party.Name).Union(reported ?? [])];
    }

    /// <summary>The recorded names of a round's parties. A restarted server can commit it before they have all joined again.</summary>
    public static IEnumerable<string> NamesOf(IEnumerable<NodeId> parties, PartyRecord? record) =>
        record?.Parties.IntersectBy(parties, party => party.Node).Select(party => party.Name) ?? [];
}
