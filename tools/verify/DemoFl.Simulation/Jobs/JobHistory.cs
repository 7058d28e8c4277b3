namespace DemoFl.Simulation;

/// <summary>The true sites of a job's committed rounds, whatever its server has stored.</summary>
internal sealed class JobHistory
{
    private string[] _committing = [];
    private PartyRecord? _record;

    public HashSet<string> Summed { get; } = [];

    public int Rounds { get; private set; }

    /// <summary>Whether a crash, a failover or another job's turn has interrupted it.</summary>
    public bool IsInterrupted { get; set; }

    public bool HasLostJournal { get; set; }

    /// <summary>
    /// Whether the service must know exactly these sites. The journal does not follow individual samples, and also counts the parties of a
    /// sum that was released and never committed.
    /// </summary>
    public bool IsRecoverable
    {
        get
        {
            if (!IsInterrupted || Rounds == 0)
            {
                return true;
            }

            return !HasLostJournal
                && _record is { IsSampledIndividually: false }
                && _record.Parties.All(party => party.Cell == 0 || Summed.Contains(party.Name));
        }
    }

    public void OnRecorded(PartyRecord? record) => _record = record;

    public void OnCommitting(IEnumerable<string> sites) => _committing = [.. sites];

    /// <param name="rounds">The number of rounds in the journal.</param>
    public void OnCommitted(int rounds)
    {
        if (rounds > Rounds)
        {
            Summed.UnionWith(_committing);
            Rounds = rounds;
        }
    }
}
