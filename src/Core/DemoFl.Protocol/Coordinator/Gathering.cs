namespace DemoFl.Protocol;

/// <summary>
/// The wait for nodes. The operator's minimum holds for the first election only, and as long as the rules have patience: who leaves for good later must not
/// stop the run.
/// </summary>
internal sealed class Gathering(
    CoordinatorRules rules, Membership members, Candidacy candidacy, RunParties parties, ExpectedSites expected, bool isOver)
{
    private bool _isOver = isOver && !rules.GathersOnResume;
    private TimeSpan? _ends;

    /// <summary>When the patience ends. It begins with the machine's first step, which is due at once.</summary>
    public TimeSpan? Deadline => _isOver || rules.GatheringPatience is null ? null : _ends ?? TimeSpan.Zero;

    /// <summary>Enough nodes, in enough processes: one process holds one slot (promise P3).</summary>
    public bool IsEnough => members.PartyCount >= Needed && candidacy.HasEnough;

    /// <summary>Whether there are enough parties for a run whose patience has ended.</summary>
    public bool HasFewest => members.PartyCount >= Fewest;

    /// <summary>Whether the end of the patience lowers the number of parties needed.</summary>
    public bool WantsMoreThanFewest => Needed > Fewest;

    /// <summary>The event that describes the missing nodes.</summary>
    public CoordinatorEvent Lack =>
        members.PartyCount >= Needed && !IsEnough
            ? candidacy.Shortage()
            : new CoordinatorEvent.WaitingForNodes(members.PartyCount, Needed) { Absent = expected.Absent };

    private int Needed => Math.Max(parties.NeededToSettle ?? (_isOver ? 0 : rules.AwaitedNodes), Fewest);

    private int Fewest => Math.Max(rules.KMin, LeadingParties);

    /// <summary>The slots that are left to parties. Named candidates are awaited by name instead.</summary>
    private int LeadingParties => rules.NamesCandidates ? 0 : rules.EffectiveLeaders - (members.Count - members.PartyCount);

    /// <summary>Time passes. Who is not there by the end of it will find the run begun.</summary>
    public void Wait(TimeSpan now)
    {
        if (!_isOver)
        {
            _ends ??= now + rules.GatheringPatience;
            _isOver = _ends <= now;
        }
    }

    /// <summary>The run begins.</summary>
    public void End() => _isOver = true;

    /// <summary>Says what is waited for.</summary>
    public void Report(List<CoordinatorEffect> effects) => effects.Add(new CoordinatorEffect.Report(Lack));
}
