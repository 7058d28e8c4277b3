namespace DemoFl.Simulation;

/// <summary>
/// Numbers are used up in the journal before anybody hears of them, strictly upwards also over restarts, a round ends once, and what was announced
/// as committed stays committed (C1, C2, C5, C6).
/// </summary>
internal sealed class JournalPromises
{
    private Term _term;
    private Round? _round;
    private Round? _ended;
    private Round? _calibration;
    private Round _committed;
    private int _commits;
    private Hash256 _model;

    public void OnStart(CoordinatorProgress progress, Hash256 model)
    {
        Promise.Require(progress.LastTerm >= _term, $"C1: the server comes back in term {progress.LastTerm}, after {_term}");
        Promise.Require(progress.LastRound >= (_round ?? default), $"C1: the server comes back in round {progress.LastRound}, after {_round}");
        Promise.Require(progress.CommittedRounds >= _commits, $"C5: of {_commits} committed rounds, {progress.CommittedRounds} have survived");
        Promise.Require(
            progress.CommittedRounds > _commits || model == _model,
            $"C5: the model of the {_commits} committed rounds is another after a restart");

        // A write that was never synced may have made it all the same.
        (_term, _commits, _model) = (progress.LastTerm, progress.CommittedRounds, model);
        _round = progress.LastRound == default ? _round : progress.LastRound;
    }

    public void OnDurable(DiskRecord record)
    {
        var number = record.Number;
        switch (record.Kind)
        {
            case DiskRecordKind.TermOpened:
                Promise.Require(number > _term.Value, $"C1: term {number} was journaled after {_term}");
                _term = new Term(number);
                break;
            case DiskRecordKind.RoundOpened:
                Promise.Require(_round is null || new Round(number) > _round, $"C1: round {number} was journaled after {_round}");
                _round = new Round(number);
                break;
            case DiskRecordKind.RoundCommitted or DiskRecordKind.RoundEvaluated:
                Promise.Require(number > _committed.Value, $"C2: round {number} commits after {_committed}");
                (_committed, _model) = (new Round(number), record.Content);
                _commits += record.Kind == DiskRecordKind.RoundCommitted ? 1 : 0;
                break;
        }
    }

    public void On(CoordinatorEffect effect)
    {
        switch (effect)
        {
            case CoordinatorEffect.AcceptVectors { Spec: RoundSpec { Purpose: RoundPurpose.Calibration } spec }:
                _calibration = spec.Round;
                break;
            case CoordinatorEffect.Broadcast m:
                OnSent(m.Message);
                OnEnded(m.Message);
                break;
            case CoordinatorEffect.Send m:
                OnSent(m.Message);
                break;
        }
    }

    private void OnSent(ServerMessage message)
    {
        var (term, round) = message switch
        {
            ServerMessage.ElectionOpened m => (m.Term, _round),
            ServerMessage.LeadersAnnounced m => (m.Leaders.Term, _round),
            ServerMessage.OffersPublished m => (m.Term, _round),
            ServerMessage.RoundOpened m => (_term, m.Spec.Round),
            ServerMessage.Paused m => (m.Term, m.Round),
            ServerMessage.SlotOffered m => (m.Leaders.Term, m.Round),
            ServerMessage.ReplacementAsked m => (m.Leaders.Term, m.Round),
            ServerMessage.Replaced m => (m.Leaders.Term, m.Round),
            _ => (_term, _round),
        };
        Promise.Require(term <= _term, $"C1: term {term} was sent before it was journaled");
        Promise.Require(round is null || round <= _round, $"C1: round {round} was sent before it was journaled");
    }

    private void OnEnded(ServerMessage message)
    {
        Round? ended = message switch
        {
            ServerMessage.RoundCommitted m => m.Round,
            ServerMessage.RoundAborted m => m.Round,
            _ => null,
        };
        if (ended is { } round)
        {
            Promise.Require(_ended is null || round > _ended, $"C2: round {round} ended twice");
            _ended = round;
        }

        // A calibration is announced like a commit, of the unchanged model.
        if (message is ServerMessage.RoundCommitted committed && committed.Round != _calibration)
        {
            Promise.Require(_committed == committed.Round, $"C5: round {committed.Round} was announced before its commit was durable");
        }
    }
}
