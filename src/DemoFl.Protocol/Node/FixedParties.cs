namespace DemoFl.Protocol;

/// <summary>
/// A party's side of <see cref="PartyLossPolicy.Wait"/>: all its vectors in a run are for one set of parties, whose sum needs every
/// one of them. Any two sums therefore have the same honest parties or none in common, whatever the coordinator does (promise P11).
/// </summary>
internal sealed class FixedParties(NodeSettings settings)
{
    private const string AllowsDropouts = "the round lets parties drop out, but the run has fixed parties";
    private const string OtherParties = "the round's parties differ from the run's fixed set, so two sums could reveal a party";

    private Hash256? _fixed = settings.StoredParties;
    private NodeInput.UpdatePrepared? _held;

    public PartyRefusal? Refusal(RoundOrder round)
    {
        // A stored set binds even if the coordinator announces the run again without fixed parties.
        if (!settings.HasFixedParties && _fixed is null)
        {
            return null;
        }

        if (round.KMin < round.Participants.Length)
        {
            return new PartyRefusal(AllowsDropouts, AllowsDropouts);
        }

        return _fixed is null || _fixed == DigestOf(round) ? null : new PartyRefusal(OtherParties, OtherParties);
    }

    /// <summary>The input for the party's round, or null. A prepared answer is held back until the set is stored.</summary>
    public NodeInput? Pass(NodeInput input, RoundOrder round, List<NodeEffect> effects)
    {
        if (!settings.HasFixedParties || _fixed is not null)
        {
            return input;
        }

        switch (input)
        {
            case NodeInput.UpdatePrepared prepared when prepared.Round == round.Round:
                _held = prepared;
                effects.Add(new NodeEffect.Tell(new NodeMessage.Ready(round.Round)));
                return null;
            case NodeInput.FromServer { Message: ServerMessage.PartiesFixed m } when m.Round == round.Round && m.Round == _held?.Round:
                _fixed = DigestOf(round);
                effects.Add(new NodeEffect.StoreParties(_fixed.Value));
                return _held;
            default:
                return input;
        }
    }

    private static Hash256 DigestOf(RoundOrder round) =>
        round.Participants.Aggregate(new CanonicalWriter("demofl/v1/fixed-parties"), (writer, party) => writer.Hash(party.Value)).ToHash();
}
