namespace DemoFl.Protocol;

/// <summary>Every so many rounds the longest-serving slot is handed on, between two rounds, if another process could take it (DESIGN section 7).</summary>
internal sealed class Tenure(CoordinatorRules rules, LeaderTerm leaders, Candidacy candidacy)
{
    private int _roundsServed;
    private TimeSpan _since;

    /// <summary>A round is over.</summary>
    public void ServeRound(TimeSpan now, List<CoordinatorEffect> effects)
    {
        _since = _roundsServed == 0 ? now : _since;
        _roundsServed++;
        bool isOver = rules.Care.Tenure > 0 && _roundsServed >= rules.Care.Tenure && now - _since >= rules.Care.MinimumTenure;
        bool another = rules.EffectiveLeaders > 0 && candidacy.RegularsWithout([]) > rules.EffectiveLeaders;
        if (isOver && another && leaders.Seated is not null)
        {
            _roundsServed = 0;
            var relieved = leaders.Relieve();
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.TenureOver(leaders.Term, relieved.Slot, relieved.Holder)));
        }
    }
}
