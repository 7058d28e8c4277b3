namespace DemoFl.Protocol.Tests.Conversations;

/// <summary>A node with a minimal host: channels always work and computation is instant.</summary>
internal sealed class Speaker
{
    public static readonly string[] Names = ["ada", "bob", "cyd", "dan", "eve", "fay", "gus"];

    private readonly Conversation _world;
    private readonly int _number;
    private readonly NodeMachine _machine;
    private LeaderSet? _leaders;
    private LockedSum? _folded;

    public Speaker(Conversation world, string name)
    {
        _world = world;
        Name = name;
        _number = Array.IndexOf(Names, name);
        var settings = new NodeSettings(Some.Run, Id, Incarnation, CanLead: true, new NodePolicy())
        {
            StandingNonceOf = (party, _) => Some.Nonce(Some.NumberOf(party)),
        };
        _machine = new NodeMachine(settings, (ulong)_number);
    }

    public string Name { get; }

    public NodeId Id => Some.Node(_number);

    public Incarnation Incarnation => Some.Incarnation(_number);

    public TimeSpan? NextDeadline => _machine.NextDeadline;

    public void Hear(NodeInput input)
    {
        var effects = new List<NodeEffect>();
        _machine.Step(input, _world.Now, effects);
        effects.ForEach(Carry);
    }

    private void Carry(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Tell m:
                ToServer(
                    m.Message is NodeMessage.BeatAnswered ? "" : Words.Of(m.Message, _world),
                    new CoordinatorInput.NodeSaid(Id, m.Message)
                );
                break;
            case NodeEffect.ToHolder m:
                ToHolder(m.Slot, Words.Of(m.Message, _world), new NodeInput.FromParty(Id, m.Message));
                break;
            case NodeEffect.ToParty m:
                To(
                    _world.NodeOf(m.Party),
                    m.Party,
                    Words.Of(m.Message, _world),
                    new NodeInput.FromHolder(_machine.OwnSlot!.Value, m.Message)
                );
                break;
            case NodeEffect.RecommendToPeers m:
                foreach (var other in _world.Others(this))
                {
                    To(other, other.Id, $"Candidacy, term {m.Term}", new NodeInput.PeerRecommended(Id, m.Term));
                }

                break;
            case NodeEffect.SeatLeaders m:
                _leaders = m.Leaders;
                break;
            case NodeEffect.OfferKeys m:
                var offer = Some.Offer(m.Leaders.Seats[m.Slot.Index], m.FirstRound);
                ToServer($"key for slot {m.Slot}", new CoordinatorInput.NodeSaid(Id, new NodeMessage.OfferMade(offer)));
                break;
            case NodeEffect.AnswerOffers m:
                foreach (var answered in m.Offers)
                {
                    ToHolder(answered.Offer.Slot, "answer to its key, Confirm", new NodeInput.FromParty(Id, new PeerMessage.Confirm()));
                }

                break;
            case NodeEffect.PrepareUpdate m:
                Itself(new NodeInput.UpdatePrepared(m.Spec.Round, Some.Nonce(_number)));
                break;
            case NodeEffect.MaskUpdate m:
                _folded = m.Folded;
                break;
            case NodeEffect.UploadLocked m:
                _world.Send(new Letter(Name, "server", $"locked sum of {NamesOf(m.Sum.Parties)}", () => { }));
                break;
            case NodeEffect.SubmitVector m:
                Submit(m);
                break;
            case NodeEffect.Reseal m:
                ToHolder(m.Slot, $"Seed, as of round {m.Spec.Round}'s announcement", new NodeInput.SeedHeld(Id, m.Spec.Round, m.Nonce));
                break;
            case NodeEffect.SignReplacement m:
                Itself(new NodeInput.ReplacementSigned(new SignedReplacement(_machine.OwnSlot!.Value, m.Replacement, default)));
                break;
            case NodeEffect.SignDigest m:
                Itself(new NodeInput.DigestSigned(new SignedDigest(_machine.OwnSlot!.Value, m.Digest, default)));
                break;
            case NodeEffect.ReleaseSum m:
                ToServer(Describe(SumTerms.Of(m, isUploaded: true)), new CoordinatorInput.SumReceived(Id, m.Spec.Round, m.Attempt));
                break;
        }
    }

    private void Submit(NodeEffect.SubmitVector submit)
    {
        var round = submit.Spec.Round;
        if (submit.Spec.Delivery.KeeperOf(submit.Nonce, submit.Leaders!) is { } keeper)
        {
            ToHolder(keeper, $"masked vector, round {round}", new NodeInput.VectorHeld(Id, round));
        }
        else
        {
            string folded = _folded is null ? "" : $", plus the locked sum of {NamesOf(_folded.Parties)}";
            var received = new CoordinatorInput.VectorReceived(Id, round, submit.Nonce.Hash)
            {
                Unlocked = submit.Release is { } release ? PartySet.Of(release.Parties).Digest : null,
            };
            ToServer($"masked vector, round {round}{folded}{(submit.Release is null ? "" : ", then its key")}", received);
        }

        Itself(new NodeInput.VectorSubmitted(round));
    }

    private string Describe(SumTerms terms) =>
        terms switch
        {
            { SendsKey: true } => "key of the locked sum",
            { CompletesLocked: true } => $"one vector that takes off the lock and the masks of {NamesOf(terms.Subtracted)}",
            _ => $"sum of the masks of {NamesOf(terms.Added)}",
        };

    private string NamesOf(IEnumerable<(NodeId Party, Nonce Nonce)> parties) =>
        _world.Together(parties.Select(p => _world.NameOf(p.Party)));

    private void Itself(NodeInput input) => _world.Send(new Letter(Name, Name, "", () => Hear(input)));

    private void ToServer(string text, CoordinatorInput input) => _world.Send(new Letter(Name, "server", text, () => _world.Hear(input)));

    private void ToHolder(Slot slot, string text, NodeInput input) =>
        To(_world.HolderOf(_leaders!, slot), _leaders!.Seats[slot.Index].Holder, text, input);

    /// <summary>The relay bounces messages to disconnected nodes.</summary>
    private void To(Speaker? node, NodeId id, string text, NodeInput input) =>
        _world.Send(
            node is not null
                ? new Letter(Name, node.Name, text, () => node.Hear(input))
                : new Letter("server", Name, $"{_world.NameOf(id)} is not there", () => Hear(new NodeInput.CameBack(id)))
        );
}
