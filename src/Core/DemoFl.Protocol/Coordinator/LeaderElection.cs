using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>The election of one term at the coordinator. Each mode has its own way to an order of candidates; the first of them that can take a slot do.</summary>
internal abstract class LeaderElection(Vacancies vacant)
{
    private readonly List<Member> _winners = [];

    public ImmutableArray<Seat> Kept => vacant.Kept;

    protected Vacancies Vacant => vacant;

    /// <summary>Tells whom it concerns.</summary>
    public virtual void Open(Membership members, List<CoordinatorEffect> effects)
    {
    }

    /// <summary>Tells who arrives before it is over.</summary>
    public virtual void Welcome(Member member, List<CoordinatorEffect> effects)
    {
    }

    /// <summary>Takes a recommendation or a vote, if it is of this term.</summary>
    public virtual void OnSaid(Member member, NodeMessage message)
    {
    }

    /// <summary>Whoever leaves before the set is complete makes room for the next.</summary>
    public virtual void Withdraw(NodeId node)
    {
    }

    /// <summary>Whether there is a winner for every vacant slot; <paramref name="timeUp"/>: nobody is waited for any more.</summary>
    public bool Decide(bool timeUp)
    {
        _winners.Clear();
        foreach (var candidate in Ranking(timeUp).Where(vacant.AreOpenTo))
        {
            if (vacant.IsSpare(candidate) && _winners.Count(vacant.IsSpare) >= vacant.ForSpares)
            {
                continue;
            }

            if (_winners.Count < vacant.Count && _winners.TrueForAll(w => w.Node != candidate.Node && w.Incarnation != candidate.Incarnation))
            {
                _winners.Add(candidate);
            }
        }

        return _winners.Count == vacant.Count;
    }

    /// <summary>L, once it is decided.</summary>
    public LeaderSet Seat() => vacant.Fill(_winners);

    /// <summary>The candidates, whoever is to be seated first first.</summary>
    protected abstract IEnumerable<Member> Ranking(bool timeUp);
}
