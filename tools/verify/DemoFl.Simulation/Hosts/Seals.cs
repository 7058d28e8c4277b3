namespace DemoFl.Simulation;

/// <summary>Seals and opens one node session's frames, using the product's own channel table.</summary>
internal sealed class Seals(RunId run, NodeId self, Incarnation incarnation, IKeyring<PairKeys> keyring)
{
    public ChannelBook<PairKeys> Book { get; } = new(run, self, incarnation, keyring);

    /// <summary>Null when there is no such channel (any more).</summary>
    public (NodeId Receiver, PeerFrame.Sealed Frame)? Seal(Slot slot, NodeId? party, SealedContent content)
    {
        var (kind, round, attempt) = ContextOf(content);
        var channel = party is { } id ? Book.ToParty(id) : Book.ToHolder(slot);
        return channel is not null && Book.PlaceOf(channel, kind, round, attempt) is { } context
            ? Seal(channel, context, party is null, content)
            : null;
    }

    /// <summary>Whether the frame is accepted: right channel, no replay, matching context and no stale term.</summary>
    public bool Opens(NodeId sender, PeerFrame.Sealed frame)
    {
        var context = frame.Context with { Run = run, Sender = sender, Receiver = self };
        var (kind, round, attempt) = ContextOf(frame.Content);
        if (Book.Find(context, frame.ToHolder).Channel is not { } channel)
        {
            return false;
        }

        if (!frame.IsBoundTo(context, frame.ToHolder) || !channel.Keys.Accepts(frame))
        {
            return false;
        }

        bool isOfRound = round is null || round == context.Round;
        return context.Kind == kind && isOfRound && context.Attempt == attempt;
    }

    private static (NodeId Receiver, PeerFrame.Sealed Frame) Seal(
        PeerChannel<PairKeys> channel,
        SealContext context,
        bool toHolder,
        SealedContent content
    ) => (channel.Peer, new PeerFrame.Sealed(context, toHolder, channel.Keys.NextSequence(), channel.Keys.Key, content));

    private static (SealedKind Kind, Round? Round, Attempt Attempt) ContextOf(SealedContent content) =>
        content switch
        {
            SealedContent.Vector m => (SealedKind.VectorPiece, m.Round, default),
            SealedContent.Seed m => (SealedKind.Seed, m.Round, default),
            SealedContent.Said { Message: PeerMessage.Announcement m } => (SealedKind.Announcement, m.Round, default),
            SealedContent.Said { Message: PeerMessage.Acknowledgement m } => (SealedKind.Acknowledgement, m.Round, default),
            SealedContent.Said { Message: PeerMessage.Affirmation m } => (SealedKind.Affirmation, m.Round, default),
            SealedContent.Said { Message: PeerMessage.AffirmationReceipt m } => (SealedKind.AffirmationReceipt, m.Round, default),
            SealedContent.Said { Message: PeerMessage.HoldingsShare m } => (SealedKind.Holdings, m.Round, m.Attempt),
            SealedContent.Said { Message: PeerMessage.DigestShare m } => (
                SealedKind.Digest,
                m.Digest.Digest.Round,
                m.Digest.Digest.Attempt
            ),
            _ => (SealedKind.Confirm, null, default),
        };
}
