namespace DemoFl.Simulation;

/// <summary>
/// Watches a whole federation from outside and knows everything, so it can be dumb: it records what was seen and compares. Each check names the
/// promise of DESIGN section 3 that it stands for. Promises that assume an honest coordinator are not asked of an evil one.
/// </summary>
internal sealed class Promises
{
    private readonly Federation _federation;
    private readonly JournalPromises _journal = new();
    private readonly TermPromises _terms;
    private readonly VotePromises _votes = new();
    private readonly StalePromises _stale = new();
    private readonly PartyPromises _parties;
    private readonly SharePromises _shares;
    private readonly LeaderPromises _leaders;
    private readonly CandidatePromises _candidates;
    private readonly SumPromises _sums;
    private readonly TimePromises _times;
    private readonly AveragingPromises _averaging;
    private readonly RoundViews? _views;
    private readonly RunPromises? _run;
    private readonly CodePromises? _code;

    public Promises(Federation federation)
    {
        _federation = federation;
        var words = new PartyWords();
        _terms = new TermPromises(federation.Scenario);
        _parties = new PartyPromises(federation, words);
        _shares = new SharePromises(federation);
        _leaders = new LeaderPromises(federation, words);
        _candidates = new CandidatePromises(federation);
        _sums = new SumPromises(federation.Scenario, words, federation.Tally);
        _times = new TimePromises(federation);
        _averaging = new AveragingPromises(federation.Tally);
        Training = new TrainingPromises(federation.Tally);
        _views = federation.Scenario.Evil is null ? null : new RoundViews(federation);
        _run = federation.Scenario.Parties is { } plan ? new RunPromises(federation, plan) : null;
        Settling = federation.Scenario.Settles is { } settles ? new SettlePromises(federation, settles) : null;
        _code = federation.Scenario.Code is { } code ? new CodePromises(code, federation.Tally) : null;
    }

    public TrainingPromises Training { get; }

    public SettlePromises? Settling { get; }

    private ServiceJob? Job => _federation.Scenario.Job;

    private GroupPlan? Groups => _federation.Scenario.Groups;

    private bool IsHonest => _federation.Scenario.Evil is null;

    public void OnStart(CoordinatorProgress progress, Hash256 model)
    {
        _journal.OnStart(progress, model);
        _terms.OnStart(progress);
        Settling?.OnStart(progress);
        _votes.OnStart();
        _sums.OnStart(progress, model);
        _times.OnStart();
        _averaging.OnStart();
    }

    public void OnDurable(DiskRecord record)
    {
        _journal.OnDurable(record);
        _sums.OnDurable(record);
        Settling?.OnDurable(record);
    }

    public void AfterStep(CoordinatorMachine machine, CoordinatorInput input, IReadOnlyList<CoordinatorEffect> effects)
    {
        if (IsHonest)
        {
            _terms.AfterStep(machine);
            _votes.AfterStep(input, effects);
            _sums.AfterStep(input);
            _run?.AfterStep(input);
            Settling?.AfterStep(input);
            _stale.AfterStep(machine, input, effects);
        }
    }

    public void AfterStep(NodeHost node, NodeInput input, NodeMemory before, IReadOnlyList<NodeEffect> effects)
    {
        if (!node.Resident.IsCorrupt)
        {
            _terms.AfterStep(node);
            _stale.AfterStep(node, input, before, effects);
            _parties.AfterStep(node, input);
            _leaders.AfterStep(node, input, effects);
        }
    }

    public void OnCoordinator(CoordinatorEffect effect)
    {
        Job?.On(effect);
        if (IsHonest)
        {
            _journal.On(effect);
            _terms.On(effect);
            _candidates.On(effect);
            _sums.On(effect);
            _run?.On(effect);
            Settling?.On(effect);
        }
    }

    public void OnNode(NodeHost node, NodeEffect effect)
    {
        if (node.Resident.IsCorrupt)
        {
            return;
        }

        _votes.On(node, effect);
        _parties.On(node, effect);
        _leaders.On(node, effect);
        Settling?.On(effect);
        Job?.Promises.On(Job, node, effect);
        if (effect is NodeEffect.Tell { Message: NodeMessage.HoldingsReported m })
        {
            _sums.OnReported(node, m);
        }
    }

    public void OnSealed(NodeHost sender, NodeId receiver, PeerFrame.Sealed frame)
    {
        if (!sender.Resident.IsCorrupt)
        {
            _candidates.OnSealed(sender, receiver, frame);
            _shares.OnSealed(sender, receiver, frame);
            _parties.OnSealed(sender, frame);
            _views?.OnSealed(sender, receiver, frame);
        }
    }

    public void OnAnswered(NodeHost node, KeyOffer offer) =>
        Promise.Require(
            _federation.Signatures.IsMember(offer.Holder), $"P2: {node.Resident.Name} agrees a key with {offer.Holder}, which nobody vouches for");

    public void OnTrained(NodeHost node, RoundOrder spec, ulong[] update, Nonce nonce) => _parties.OnTrained(node, spec, update, nonce);

    public void OnEncoded(Round round, Nonce nonce, ExactAnswer answer) => _averaging.OnAnswered(round, nonce, answer);

    public void OnSubmitted(NodeHost party, NodeEffect.SubmitVector submit, (Seat Seat, Hash256 Mask)[] masks)
    {
        if (!party.Resident.IsCorrupt)
        {
            if (Settling is not null)
            {
                SettlePromises.OnSubmitted(submit.Spec);
            }

            _parties.OnSubmitted(party, submit, masks);
            Training.OnSubmitted(party, submit);
            _run?.OnSubmitted(party, submit.Spec);
            Groups?.History.OnSubmitted(party.Resident, submit.Spec, Groups.Attack);
            Job?.Promises.OnSubmitted(Job, party, submit.Spec);
            _views?.OnSubmitted(party, submit, masks);
            _code?.OnSubmitted(party, masks);
        }
    }

    public void OnReleased(NodeHost leader, NodeEffect.ReleaseSum release, IReadOnlyList<(NodeId Party, Hash256? Mask)> of)
    {
        if (!leader.Resident.IsCorrupt)
        {
            _leaders.OnReleased(leader, release);
            _sums.OnReleased(leader, release);
            _averaging.OnReleased(release);
            _run?.OnReleased(release);
            Groups?.History.OnReleased(release);
            Job?.Promises.OnReleased(Job, release);
            _views?.OnReleased(release, of);
            _code?.OnReleased(release.Spec.Round, of.Select(term => term.Mask));
        }
    }

    public void OnTransmitted(NodeHost leader, Round round, Transmission sent)
    {
        if (!leader.Resident.IsCorrupt)
        {
            _views?.OnTransmitted(round, sent);
        }
    }

    public void OnCommit(CoordinatorEffect.CommitRound commit, ulong[] total)
    {
        if (IsHonest)
        {
            _sums.OnCommit(commit, total);
            if (commit.Spec.Round != _federation.Scenario.Parties?.RejectedRound)
            {
                _averaging.OnCommit(commit, total);
                Training.OnCommit(commit);
            }
        }
    }

    public void OnReport(CoordinatorEvent happened)
    {
        if (IsHonest)
        {
            _times.OnReport(happened);
        }
    }

    public void OnStruck(Disturbance disturbance, Resident target) => _times.OnStruck(disturbance, target);

    public void OnSessionEnded(NodeHost node)
    {
        _terms.Forget(node);
        _votes.Forget(node);
    }

    public void AtEnd()
    {
        _views?.Check();
        _code?.AtEnd();
        _averaging.AtEnd();
        if (IsHonest)
        {
            _run?.AtEnd();
        }
    }
}
