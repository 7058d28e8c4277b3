namespace DemoFl.Protocol;

/// <summary>SOFL: the coordinator draws the leaders among those that can lead, and asks nobody; incomplete when there are too few processes.</summary>
internal sealed class AppointedElection(Vacancies vacant, IEnumerable<Member> members, SplitMix64 randomness) : LeaderElection(vacant)
{
    private readonly Member[] _drawn = Shuffled([.. members.Where(m => m.CanLead)], randomness);

    protected override IEnumerable<Member> Ranking(bool timeUp) => _drawn;

    private static Member[] Shuffled(Member[] candidates, SplitMix64 randomness) => randomness.Draw(candidates, candidates.Length);
}
