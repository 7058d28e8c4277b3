namespace DemoFl.Protocol;

/// <summary>
/// A leader in one round: keeps announcements, helps to close the round, agrees to the filling of a lost slot. What it may still do follows the table in
/// DESIGN section 7: having signed attempt a it may sign a + 1 or a replacement, either of which voids a; having released it signs nothing.
/// </summary>
internal sealed class LeaderRound
{
    private readonly RoundOrder _spec;
    private readonly Slot _slot;
    private readonly MaskHoldings _holdings;
    private readonly LeaderClosing _closing;
    private LeaderSet _leaders;
    private Replacement? _agreed;
    private int _replacements;

    public LeaderRound(RoundOrder spec, LeaderSet leaders, Slot slot)
    {
        (_spec, _leaders, _slot) = (spec, leaders, slot);
        _holdings = new MaskHoldings(spec, leaders, slot);
        _closing = new LeaderClosing(spec, leaders, slot, _holdings);
    }

    /// <summary>The sum that this leader may hand out now, or null.</summary>
    public NodeEffect.ReleaseSum? Agreed => _closing.Agreed;

    /// <summary>Holds the masks of all parties with a standing nonce, as if announced under the round's first leaders.</summary>
    public void HoldStanding(Func<NodeId, Round, Nonce?> nonceOf, List<NodeEffect> effects)
    {
        foreach (var party in _spec.Participants)
        {
            if (nonceOf(party, _spec.Round) is { } nonce && _holdings.Hold(party, nonce, _leaders.Digest) == true)
            {
                effects.Add(new NodeEffect.HoldMask(_spec, _leaders, _slot, party, nonce));
            }
        }
    }

    /// <inheritdoc cref="LeaderClosing.Lock"/>
    public LockedSum? Lock(bool isFolded) => _closing.Lock(isFolded);

    /// <inheritdoc cref="LeaderClosing.ReleaseImmediately"/>
    public NodeEffect.ReleaseSum? ReleaseImmediately() => _closing.ReleaseImmediately();

    public void Step(NodeInput input, List<NodeEffect> effects)
    {
        switch (input)
        {
            case NodeInput.FromParty { Message: PeerMessage.Announcement m } from when m.Round == _spec.Round:
                OnAnnouncement(from.Party, m, effects);
                break;
            case NodeInput.FromParty { Message: PeerMessage.Confirm } from:
                _holdings.OnNewChannel(from.Party);
                break;
            case NodeInput.SeedHeld m when m.Round == _spec.Round && _holdings.Hold(m.Party, m.Nonce, announcedUnder: null) != false:
                effects.Add(new NodeEffect.ToParty(m.Party, new PeerMessage.Acknowledgement(_spec.Round, Vector: false)));
                break;
            case NodeInput.FromParty { Message: PeerMessage.Affirmation m } from when m.Round == _spec.Round && _holdings.Affirm(from.Party, m):
                effects.Add(new NodeEffect.ToParty(from.Party, new PeerMessage.AffirmationReceipt(_spec.Round, m.Term)));
                break;
            case NodeInput.VectorHeld m when m.Round == _spec.Round && _holdings.KeepVector(m.Party):
                effects.Add(new NodeEffect.ToParty(m.Party, new PeerMessage.Acknowledgement(_spec.Round, Vector: true)));
                break;
            case NodeInput.DigestSigned m:
                _closing.OnSigned(m.Digest, effects);
                break;
            case NodeInput.FromParty { Message: PeerMessage.DigestShare { Digest: var m } } from
                when (m.Digest.Run, m.Digest.Round) == (_spec.Run, _spec.Round) && SlotOf(from.Party) == m.Slot:
                _closing.OnDigest(from.Party, m, effects);
                break;
            case NodeInput.FromParty { Message: PeerMessage.HoldingsShare m } from when m.Round == _spec.Round && SlotOf(from.Party) is not null:
                _closing.OnShare(from.Party, m, effects);
                break;
            case NodeInput.ReplacementSigned m when m.Signed.Replacement == _agreed:
                effects.Add(new NodeEffect.Tell(new NodeMessage.ReplacementAgreed(_spec.Round, m.Signed)));
                break;
            case NodeInput.ReplacementDeclined m when m.Replacement == _agreed:
                LeaderRights.Refuse(_spec.Round, "this leader does not accept the node that would take the slot", effects);
                break;
            case NodeInput.SumFailed m when m.Round == _spec.Round:
                LeaderRights.Refuse(_spec.Round, m.Reason, effects);
                break;
            case NodeInput.FromServer { Message: ServerMessage.ReplacementAsked m } when m.Round == _spec.Round:
                OnReplacementAsked(m, effects);
                break;

            // Nothing of an attempt is answered between the agreement to a replacement and its coming about.
            case NodeInput.FromServer m when _agreed is null:
                _closing.OnServer(m.Message, effects);
                break;
        }
    }

    /// <inheritdoc cref="LeaderClosing.SignEarlyWhenComplete"/>
    public void SignEarlyWhenComplete(List<NodeEffect> effects) => _closing.SignEarlyWhenComplete(effects);

    /// <summary>Whether this is an announcement under the set that this leader has agreed to and is not told of yet; a party may be, and says it once.</summary>
    public bool Awaits(NodeInput input) =>
        input is NodeInput.FromParty { Message: PeerMessage.Announcement m } && m.Round == _spec.Round && m.Leaders == _agreed?.Leaders;

    /// <summary>A slot has a new holder: what was signed under the earlier set is void, what was held is not.</summary>
    public void Reorganise(LeaderSet next, List<NodeEffect> effects)
    {
        (_leaders, _agreed) = (next, null);
        _replacements++;
        _closing.Reorganise(next);
        foreach (var party in _holdings.Reorganise(next))
        {
            effects.Add(new NodeEffect.ToParty(party, new PeerMessage.AffirmationReceipt(_spec.Round, next.Term)));
        }
    }

    private void OnAnnouncement(NodeId party, PeerMessage.Announcement announcement, List<NodeEffect> effects)
    {
        if (_holdings.Announced(party, announcement) is not { } announcedUnder)
        {
            return;
        }

        bool? isNew = _holdings.Hold(party, announcement.Nonce, announcedUnder.Digest);
        if (isNew == true)
        {
            effects.Add(new NodeEffect.HoldMask(_spec, announcedUnder, _slot, party, announcement.Nonce));
        }

        if (isNew != false)
        {
            effects.Add(new NodeEffect.ToParty(party, new PeerMessage.Acknowledgement(_spec.Round, Vector: false)));
        }
    }

    private void OnReplacementAsked(ServerMessage.ReplacementAsked asked, List<NodeEffect> effects)
    {
        string? objection = _closing.HasReleased ? "this leader has released its sum; nothing of the round can be handed on any more"
            : _agreed is not null || _replacements == LeaderCare.MaxReplacements ? "this leader has agreed to a replacement in this round already"
            : LeaderRights.Objection(asked, _spec, _leaders, _slot);
        if (objection is not null)
        {
            LeaderRights.Refuse(_spec.Round, objection, effects);
            return;
        }

        _agreed = Replacement.Of(_spec.Round, asked.Leaders, asked.Offer.Offer);
        _closing.Void();
        effects.Add(new NodeEffect.SignReplacement(_agreed, asked.Offer));
    }

    /// <summary>The slot that a node speaks for, or null. Who takes the lost one may be told so before this leader is.</summary>
    private Slot? SlotOf(NodeId node) => _agreed?.Holder == node ? _agreed.Slot : _leaders.SeatOf(node)?.Slot;
}
