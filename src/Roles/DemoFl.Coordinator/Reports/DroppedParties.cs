namespace DemoFl.Coordinator.Reports;

/// <summary>Collects the rounds that parties were dropped from, by party and reason. Not thread-safe.</summary>
internal sealed class DroppedParties
{
    /// <summary>A party words its own refusals, and could give a new one in every round.</summary>
    private const int ReasonsPerParty = 8;
    private const string OtherReasons = "it gave further reasons";

    private static readonly Diagnostic WithoutValidationData = TrainingCodes.ValidationDataMissing.Of(
        "parties without validation data have no part in the evaluations, and with fewer than k-min others there are none. Give every "
            + "party validation data, or leave evaluate-every out"
    );

    private readonly SortedDictionary<string, List<Entry>> _parties = new(StringComparer.Ordinal);
    private readonly Dictionary<NodeId, string> _names = [];

    /// <summary>By name, then in the order of first occurrence.</summary>
    public DroppedRow[] Rows => [.. _parties.SelectMany(party => party.Value.Select(entry => entry.RowOf(party.Key)))];

    /// <summary>The rows of the whole run, with those that earlier processes have left in the folder's report.</summary>
    public DroppedRow[] WithEarlier(string folder)
    {
        var all = new DroppedParties();
        all.Add(RunReport.InFolder(folder)?.Dropped ?? []);
        all.Add(Rows);
        return all.Rows;
    }

    /// <summary>Counts a dropped party. Returns the event, marked as a repeat if the party has been dropped for its reason before.</summary>
    public CoordinatorEvent Record(CoordinatorEvent happened)
    {
        switch (happened)
        {
            case CoordinatorEvent.Refused { Cause: DeclineCause.NoValidationData } refused:
                return refused with { IsRepeat = true };
            case CoordinatorEvent.Dropped { DeclineCause: DeclineCause.NoValidationData }:
                // The party still trains, so the cause is in the job, and is told once for all of them.
                return new CoordinatorEvent.Warning(WithoutValidationData);
            case CoordinatorEvent.Refused refused when _names.TryGetValue(refused.Node, out string? name):
                return refused with { IsRepeat = Find(name, refused.Reason) is not null };
            case CoordinatorEvent.Dropped dropped:
                var row = DroppedRow.Of(dropped);
                bool isRepeat = Find(row.Name, row.Reason) is not null;
                _names[dropped.Node] = row.Name;
                Add([row]);
                return dropped with { IsRepeat = isRepeat };
            default:
                return happened;
        }
    }

    /// <summary>Merges rows. Adding one twice changes nothing.</summary>
    public void Add(IEnumerable<DroppedRow> rows)
    {
        foreach (var row in rows)
        {
            if (Find(row.Name, row.Reason) is not { } entry)
            {
                var entries = _parties[row.Name] = _parties.GetValueOrDefault(row.Name) ?? [];
                entry =
                    entries.Count < ReasonsPerParty
                        ? new(row.Cause, row.Reason, [])
                        : new(DroppedRow.Refused, OtherReasons, [], TakesAnyReason: true);
                entries.Add(entry);
            }

            foreach (var (round, inJob) in row.Rounds.Zip(row.InJob))
            {
                entry.Rounds[round] = inJob;
            }
        }
    }

    /// <summary>Forgets this round and the later ones.</summary>
    public void ForgetFrom(ulong round)
    {
        foreach (var entries in _parties.Values)
        {
            entries.ForEach(entry => entry.ForgetFrom(round));
            entries.RemoveAll(entry => entry.Rounds.Count == 0);
        }
    }

    private Entry? Find(string name, string reason) =>
        _parties.GetValueOrDefault(name)?.Find(entry => entry.Reason == reason || entry.TakesAnyReason);

    /// <summary>Its rounds are the job's, by the protocol's.</summary>
    private sealed record Entry(string Cause, string Reason, SortedList<ulong, ulong> Rounds, bool TakesAnyReason = false)
    {
        public DroppedRow RowOf(string name)
        {
            bool isNumberedAlike = Rounds.Keys.SequenceEqual(Rounds.Values);
            var row = new DroppedRow(name, Cause, Reason, [.. Rounds.Keys]);
            return isNumberedAlike ? row : row with { JobRounds = [.. Rounds.Values] };
        }

        public void ForgetFrom(ulong round)
        {
            while (Rounds.Count > 0 && Rounds.Keys[^1] >= round)
            {
                Rounds.RemoveAt(Rounds.Count - 1);
            }
        }
    }
}
