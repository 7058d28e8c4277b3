namespace DemoFl.Protocol;

/// <summary>The demands of the next round on its parties and leaders.</summary>
/// <param name="rules">The run's rules.</param>
/// <param name="question">The next question; null if there is none.</param>
internal sealed class RoundNeeds(CoordinatorRules rules, Question? question)
{
    private readonly HashSet<NodeId> _named = [.. question?.Exactly ?? []];

    public Question? Question => question;

    public bool PartiesLead => question is SubjectQuestion { PartiesLead: true };

    /// <summary>Whether the leaders together need no server to do harm: they hold the vectors, or know all the noise.</summary>
    public bool LeadersCanHarm => rules.Delivery.ToLeaders || rules.Noise is not null;

    public bool Names(Member member) => _named.Contains(member.Node);

    public bool MaySelect(Member member) => member.HasData && (_named.Count == 0 || Names(member));

    /// <summary>Whether the round can have a sum if only so many of the parties that it may select are willing.</summary>
    public bool IsMetBy(int willing, int parties)
    {
        bool needsAll = _named.Count > 0 || question is SubjectQuestion { TakesAll: true };
        return willing >= (needsAll ? parties : rules.KMin);
    }
}
