namespace DemoFl.Protocol;

/// <summary>Every so many rounds the longest-serving slot is handed on, between two rounds, if another process could take it (DESIGN section 7).</summary>
internal sealed class Tenure(CoordinatorRules rules, LeaderTerm leaders, Candidacy candidacy)
{
    private int _roundsServed;

    /// <summary>A round is over.</summary>
    public void ServeRound(List<CoordinatorEffect> effects)
    {
        bool another = rules.EffectiveLeaders > 0 && candidacy.RegularsWithout([]) > rules.EffectiveLeaders;
        if (++_roundsServed >= rules.Care.Tenure && rules.Care.Tenure > 0 && another && leaders.Seated is not null)
        {
            _roundsServed = 0;
            var relieved = leaders.Relieve();
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.TenureOver(leaders.Term, relieved.Slot, relieved.Holder)));
        }
    }
}
