namespace DemoFl.Protocol;

/// <summary>
/// A party in one round: train, announce to every holder and mask meanwhile, and only when all have acknowledged send the vector. So a complete vector implies that the
/// acknowledging holders can unmask it (DESIGN section 6). When a slot is filled anew, the party gives its new holder what the lost one had,
/// and neither trains nor sends its vector again (section 7).
/// </summary>
/// <remarks>
/// Where sums are locked, the holders know the standing nonce and need no announcement. The party then always masks under the round's first
/// leaders, and folds in the sum of <paramref name="ownLeader"/>, its node's other role.
/// </remarks>
internal sealed class PartyRound(RoundOrder spec, LeaderSet? leaders, LeaderRound? ownLeader)
{
    /// <summary>For an acknowledgement to come; after it the party reports the holder.</summary>
    public static readonly TimeSpan AcknowledgementPatience = TimeSpan.FromSeconds(2);

    private readonly HashSet<Slot> _acknowledged = [];
    private readonly HashSet<Slot> _receipts = [];
    private readonly HashSet<Slot> _reported = [];
    private readonly LeaderSet? _firstLeaders = leaders;
    private LeaderSet? _leaders = leaders;
    private LeaderRound? _ownLeader = ownLeader;
    private LockedSum? _folded;
    private LeaderSet? _announcedUnder;
    private Nonce? _nonce;
    private bool _announces;
    private bool _paused;
    private bool _affirming;
    private bool _submitting;
    private bool _vectorKept;
    private bool _delivered;
    private Term? _resealing;
    private bool _over;

    /// <summary>When the party loses patience with a holder.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>Rotating: whether the vector has yet to reach the leader that keeps it.</summary>
    public bool OwesVectorToLeader => spec.Delivery.ToLeaders && !_delivered && !_over;

    public void Open(List<NodeEffect> effects)
    {
        effects.Add(new NodeEffect.Report(new NodeEvent.RoundJoined(spec.Round)));
        effects.Add(new NodeEffect.PrepareUpdate(spec));
    }

    public void Step(NodeInput input, TimeSpan now, List<NodeEffect> effects)
    {
        if (_over)
        {
            return;
        }

        switch (input)
        {
            case NodeInput.UpdatePrepared m when m.Round == spec.Round && _nonce is null:
                _nonce = m.Nonce;
                _announces = !spec.LocksSums || spec.Noise is not null || m.NeedsAcknowledgements;
                Announce(now, effects);
                break;
            case NodeInput.FromServer { Message: ServerMessage.Paused }:
                _paused = true;
                break;
            case NodeInput.FromHolder { Message: PeerMessage.Acknowledgement m } from when m.Round == spec.Round:
                OnAcknowledged(from.Slot, m.Vector, effects);
                break;
            case NodeInput.FromHolder { Message: PeerMessage.AffirmationReceipt m } from when m.Round == spec.Round && m.Term == _leaders?.Term:
                _receipts.Add(from.Slot);
                Proceed(effects);
                break;
            case NodeInput.VectorSubmitted m when m.Round == spec.Round && !spec.Delivery.ToLeaders:
                _delivered = true;
                break;
            case NodeInput.UpdateFailed { Undelivered: true } m when m.Round == spec.Round && _nonce is { } nonce:
                // The bytes are there, their keeper is not: they go to whoever takes its slot.
                Report(spec.Delivery.KeeperOf(nonce, _leaders!)!.Value, effects);
                break;
            case NodeInput.UpdateFailed m when m.Round == spec.Round && (!_delivered || _resealing is not null):
                // Nothing more of it leaves, in particular to nobody who takes a lost slot: it may be that the owner's record or count refused it.
                Leave(new Decline(m.Cause, m.Reason), effects);
                break;
            case NodeInput.CameBack m when _leaders?.SeatOf(m.Peer) is { } seat:
                Report(seat.Slot, effects);
                break;
            case NodeInput.Tick when Deadline <= now:
                Deadline = null;
                foreach (var silent in _leaders!.Seats.Where(s => !HasAnswered(s.Slot)))
                {
                    Report(silent.Slot, effects);
                }

                break;
        }
    }

    /// <summary>The node leads no more. A vector that contains its locked sum cannot be unmasked without it.</summary>
    public void LoseOwnSlot(List<NodeEffect> effects)
    {
        _ownLeader = null;
        if (_folded is not null && !_over)
        {
            Leave(new Decline(DeclineCause.NoKeys, "it was replaced as a leader, and its vector contains its locked sum"), effects);
        }
    }

    /// <summary>
    /// A slot has a new holder. What was announced before stays announced under the leaders of then, for seeds are never derived again under others; only
    /// the lost slot's goes to its new holder, and every holder is told which set that was.
    /// </summary>
    public void Reorganise(LeaderSet next, Slot slot, TimeSpan now, List<NodeEffect> effects)
    {
        if (_over)
        {
            return;
        }

        (_leaders, _paused, _resealing) = (next, false, next.Term);
        _reported.Clear();
        if (_nonce is not { } nonce)
        {
            return;
        }

        if (_announcedUnder is not { } announced)
        {
            Announce(now, effects);
            return;
        }

        Reseal(announced, next, slot, nonce, now, effects);
    }

    private void Reseal(LeaderSet announced, LeaderSet next, Slot slot, Nonce nonce, TimeSpan now, List<NodeEffect> effects)
    {
        _acknowledged.Remove(slot);
        _receipts.Clear();
        (_affirming, Deadline) = (true, now + AcknowledgementPatience);
        bool keeps = spec.Delivery.KeeperOf(nonce, next) == slot;
        _vectorKept = _vectorKept && !keeps;
        effects.Add(new NodeEffect.Reseal(spec, announced, slot, nonce, Vector: _submitting && keeps));
        foreach (var seat in next.Seats)
        {
            effects.Add(new NodeEffect.ToHolder(seat.Slot, new PeerMessage.Affirmation(spec.Round, next.Term, next.Digest)));
        }
    }

    private void Announce(TimeSpan now, List<NodeEffect> effects)
    {
        if (_leaders is null)
        {
            effects.Add(new NodeEffect.MaskUpdate(spec, null, _nonce!.Value));
            Submit(effects);
            return;
        }

        if (_paused)
        {
            return;
        }

        var (under, nonce) = (spec.LocksSums ? _firstLeaders! : _leaders, _nonce!.Value);
        (_announcedUnder, Deadline) = (under, now + AcknowledgementPatience);
        _folded = _ownLeader?.Lock(isFolded: true);
        effects.Add(new NodeEffect.MaskUpdate(spec, under, nonce) { Folded = _folded });
        foreach (var seat in under.Seats.Intersect(_leaders.Seats))
        {
            if (_announces)
            {
                effects.Add(new NodeEffect.ToHolder(seat.Slot, new PeerMessage.Announcement(spec.Round, nonce, spec.Digest, under.Digest)));
            }
            else
            {
                _acknowledged.Add(seat.Slot);
            }
        }

        if (under.ReplacedIn(_leaders) is { } replaced)
        {
            Reseal(under, _leaders, replaced, nonce, now, effects);
        }

        Proceed(effects);
    }

    private void OnAcknowledged(Slot slot, bool vector, List<NodeEffect> effects)
    {
        if (_announcedUnder is null || slot.Index >= _leaders!.Seats.Length)
        {
            return;
        }

        if (!vector)
        {
            _acknowledged.Add(slot);
        }
        else if (_submitting && spec.Delivery.KeeperOf(_nonce!.Value, _leaders) == slot)
        {
            _vectorKept = true;
        }

        Proceed(effects);
    }

    private bool HasAnswered(Slot slot) => _acknowledged.Contains(slot) && (!_affirming || _receipts.Contains(slot));

    /// <summary>Does what the holders' answers allow, each thing once.</summary>
    private void Proceed(List<NodeEffect> effects)
    {
        if (_announcedUnder is null || !_leaders!.Seats.All(s => HasAnswered(s.Slot)))
        {
            return;
        }

        Deadline = null;
        if (!_submitting)
        {
            Submit(effects);
        }

        if (spec.Delivery.ToLeaders)
        {
            if (!_vectorKept)
            {
                return;
            }

            if (!_delivered)
            {
                _delivered = true;
                effects.Add(new NodeEffect.Tell(new NodeMessage.VectorDelivered(spec.Round, _nonce!.Value.Hash)));
            }
        }

        if (_resealing is { } term)
        {
            _resealing = null;
            effects.Add(new NodeEffect.Report(new NodeEvent.Resealed(spec.Round, term)));
            effects.Add(new NodeEffect.Tell(new NodeMessage.Resealed(spec.Round, term)));
        }
    }

    private void Submit(List<NodeEffect> effects)
    {
        _submitting = true;
        effects.Add(new NodeEffect.SubmitVector(spec, _announcedUnder, _nonce!.Value) { Release = _ownLeader?.ReleaseImmediately() });
    }

    private void Leave(Decline decline, List<NodeEffect> effects)
    {
        (_over, Deadline) = (true, null);
        effects.Add(new NodeEffect.Report(new NodeEvent.Declined(spec.Round, decline.Reason)));
        effects.Add(new NodeEffect.Tell(decline.ToMessage(spec.Round)));
    }

    private void Report(Slot slot, List<NodeEffect> effects)
    {
        if (_reported.Add(slot))
        {
            effects.Add(new NodeEffect.Tell(new NodeMessage.HolderSilent(spec.Round, slot)));
        }
    }
}
