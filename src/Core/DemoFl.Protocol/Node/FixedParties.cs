namespace DemoFl.Protocol;

/// <summary>
/// A party's side of <see cref="CoordinatorRules.FixesParties"/>: all its vectors in a run are for one group, of which a sum has all or
/// none. Its honest parties are therefore in exactly the same sums, whatever the coordinator does (promises P11 and P15).
/// Every answer also passes the dataset's <see cref="JobSites"/>, which compares it with other runs.
/// </summary>
internal sealed class FixedParties
{
    private const string AllowsDropouts = "the round lets parties drop out, but the run has fixed parties";
    private const string Unstated = "the round does not state that its parties are fixed, so the other sites may not keep them";
    private const string OtherParties = "the round's parties differ from the run's fixed set, so two sums could reveal a party";
    private const string OtherGroup = "the round gives this party another group than before, so two sums could reveal a party";

    private readonly NodeSettings _settings;
    private readonly JobSites? _sites;
    private Hash256? _fixed;
    private NodeInput.UpdatePrepared? _held;

    public FixedParties(NodeSettings settings)
    {
        _settings = settings;
        _sites = settings.Sites is { } record ? new JobSites(settings.Run, record) : null;
        _fixed = _sites?.Fixed is { } recorded ? DigestOf(recorded.Sites) : settings.StoredParties;
    }

    public static Hash256 DigestOf(IEnumerable<NodeId> parties) =>
        parties.Aggregate(new CanonicalWriter("demofl/v1/fixed-parties"), (writer, party) => writer.Hash(party.Value)).ToHash();

    public void Invite(ServerMessage.SitesInvited invitation) => _sites?.Invite(invitation);

    public Decline? Refusal(RoundOrder round)
    {
        bool needsOneGroup = _settings is { HasFixedParties: true, HasGroups: false } or { Sites.DemandsFixedParties: true };
        if (round.HasGroups ? needsOneGroup : IsFixed(round) && round.KMin < round.Participants.Length)
        {
            return new Decline(DeclineCause.Refused, AllowsDropouts);
        }

        if (_fixed is not null && _fixed != DigestOf(round.GroupOf(_settings.Self)))
        {
            return new Decline(DeclineCause.Refused, round.HasGroups ? OtherGroup : OtherParties);
        }

        if (!round.HasFixedParties && _settings is { HasFixedParties: true } or { Sites.DemandsFixedParties: true })
        {
            return new Decline(DeclineCause.Refused, Unstated);
        }

        // The sites are compared once they have settled.
        if (IsFixed(round) && round.IsOnlyRollCall)
        {
            return null;
        }

        // An owner who lets single sites join and leave a job has accepted that its sites differ from an earlier job's too.
        bool mayExpose = !IsFixed(round);
        return mayExpose && _settings.Policy.AllowsContinue ? null : _sites?.Refusal(round, IsOneGroup(round), mayExpose);
    }

    /// <summary>The input for the party's round, or null. A prepared answer is held back until the set is stored.</summary>
    public NodeInput? Pass(NodeInput input, RoundOrder round, List<NodeEffect> effects)
    {
        if (IsFixed(round) && round.IsOnlyRollCall && input is NodeInput.UpdatePrepared ready && ready.Round == round.Round)
        {
            effects.Add(new NodeEffect.Tell(new NodeMessage.Ready(round.Round)));
            return null;
        }

        var passed = IsFixed(round) && _fixed is null ? AfterRollCall(input, round, effects) : input;
        if (passed is NodeInput.UpdatePrepared prepared && prepared.Round == round.Round)
        {
            _sites?.BeforeVector(round, IsOneGroup(round), effects);
        }

        return passed;
    }

    /// <summary>
    /// The signed request binds every party of its sum, whatever each was told at the join. So does a stored set, even if the coordinator
    /// announces the run again without fixed parties.
    /// </summary>
    private bool IsFixed(RoundOrder round) => _settings.HasFixedParties || round.HasFixedParties || _fixed is not null;

    /// <summary>Whether the request's parties are all of the job's sites. Otherwise the node goes by the invitation.</summary>
    private bool IsOneGroup(RoundOrder round) => IsFixed(round) && !round.HasGroups;

    private NodeInput? AfterRollCall(NodeInput input, RoundOrder round, List<NodeEffect> effects)
    {
        switch (input)
        {
            case NodeInput.UpdatePrepared prepared when prepared.Round == round.Round:
                _held = prepared;
                effects.Add(new NodeEffect.Tell(new NodeMessage.Ready(round.Round)));
                return null;
            case NodeInput.FromServer { Message: ServerMessage.PartiesFixed m } when m.Round == round.Round && m.Round == _held?.Round:
                _fixed = DigestOf(round.GroupOf(_settings.Self));
                if (_sites is null || round.HasGroups)
                {
                    effects.Add(new NodeEffect.StoreParties(_fixed.Value));
                }

                return _held;
            default:
                return input;
        }
    }
}
