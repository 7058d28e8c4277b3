namespace DemoFl.Protocol;

/// <summary>The stored facts about the parties of a run's sums, which a restart or a failover must not lose. Immutable.</summary>
/// <param name="Parties">The fixed set, or else every party that has a group or has been in a sum.</param>
internal sealed record PartyRecord(ValueList<RecordedParty> Parties)
{
    /// <summary>Whether every sum is over exactly these parties, or over whole groups of them if they have groups.</summary>
    public bool IsFixed { get; init; }

    /// <summary>Whether the run has begun under <see cref="PartyLossPolicy.Groups"/>.</summary>
    public bool HasGroups => IsFixed && Parties is [{ Group: > 0 }, ..];

    /// <summary>Whether parties have been sampled individually, so that all count as exposed.</summary>
    public bool IsSampledIndividually { get; init; }

    /// <summary>The names of the sites without which the set has settled, because they have too few persons.</summary>
    internal ValueList<string> TooSmall { get; init; }

    /// <summary>The same for the named sites that had not come in time.</summary>
    internal ValueList<string> Away { get; init; }

    /// <summary>Adds the parties that are not recorded yet.</summary>
    internal PartyRecord Including(IEnumerable<RecordedParty> parties) =>
        this with
        {
            Parties = new(Parties.UnionBy(parties, party => party.Node)),
        };

    /// <summary>Splits every cell into its parties in a sum and the others (partition refinement).</summary>
    internal PartyRecord AfterSum(IReadOnlySet<NodeId> summed, bool isEvaluation)
    {
        // Cells are numbered in the order of their first parties, so a sum that splits none gives an equal record.
        var numbers = new Dictionary<(int Cell, bool IsSummed), int> { [(0, false)] = 0 };
        List<RecordedParty> refined = [];
        foreach (var party in Parties)
        {
            var key = (isEvaluation ? party.EvaluationCell : party.Cell, summed.Contains(party.Node));
            numbers.TryAdd(key, numbers.Count);
            refined.Add(isEvaluation ? party with { EvaluationCell = numbers[key] } : party with { Cell = numbers[key] });
        }

        return this with
        {
            Parties = new(refined),
        };
    }

    /// <summary>
    /// The parties in cells of fewer than k. A linear combination of sums weights all parties of a cell alike, so one that covers fewer
    /// than k parties covers only these.
    /// </summary>
    internal IEnumerable<RecordedParty> Exposed(int k)
    {
        return InSmallCells(party => party.Cell).Union(InSmallCells(party => party.EvaluationCell));

        IEnumerable<RecordedParty> InSmallCells(Func<RecordedParty, int> cellOf) =>
            Parties.GroupBy(cellOf).Where(cell => cell.Key > 0 && cell.Count() < k).SelectMany(cell => cell);
    }
}

/// <summary>One party of a <see cref="PartyRecord"/>.</summary>
/// <param name="Node">The party.</param>
/// <param name="Name">Its name, for messages while it is absent.</param>
internal sealed record RecordedParty(NodeId Node, string Name)
{
    /// <summary>The group with which the party is summed, or only sampled if the record is not fixed; 0 for none.</summary>
    public int Group { get; init; }

    /// <summary>The number that it shares with the parties that have been in exactly the same sums; 0 before its first sum.</summary>
    public int Cell { get; init; }

    /// <summary>The same for evaluation rounds, which sum other data, and which a party without validation data declines.</summary>
    public int EvaluationCell { get; init; }
}
