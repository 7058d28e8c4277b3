namespace DemoFl.Protocol;

/// <summary>
/// The proposals and votes at one height. An equivocating party's votes each count for their block, so that all parties reach the same
/// tally.
/// </summary>
internal sealed class BlockVoteSet(BlockRules rules, long height)
{
    /// <summary>Future attempts stored; bounded because a Byzantine party could name any attempt.</summary>
    private const int Ahead = 2;

    private readonly Dictionary<int, BlockMessage.Proposal> _proposals = [];
    private readonly Dictionary<(int Attempt, VoteStep Step), List<BlockMessage.Vote>[]> _votes = [];
    private readonly Dictionary<(int Attempt, VoteStep Step), Hash256?> _results = [];
    private readonly int[] _furthest = new int[rules.Holders];

    /// <summary>The block with a precommit quorum, or null.</summary>
    public BlockChoice? Decision { get; private set; }

    /// <summary>The highest attempt reached by f + 1 parties, and thus by an honest one; 0 for none.</summary>
    public int Furthest
    {
        get
        {
            int[] furthest = [.. _furthest];
            Array.Sort(furthest);
            return furthest[^(rules.Liars + 1)];
        }
    }

    public BlockMessage.Proposal? ProposalOf(int attempt) => _proposals.GetValueOrDefault(attempt);

    /// <summary>Records a message. Returns the sender's conflicting earlier message, or null.</summary>
    public BlockMessage? Add(int from, BlockMessage message, int attempt)
    {
        _furthest[from] = Math.Max(_furthest[from], message.Attempt);
        if (message.Attempt > attempt + Ahead)
        {
            return null;
        }

        return message switch
        {
            BlockMessage.Proposal m when from == rules.WriterOf(height, m.Attempt) => Add(m),
            BlockMessage.Vote m => Add(from, m),
            _ => null,
        };
    }

    /// <summary>The number of parties that voted in this step.</summary>
    public int Count(int attempt, VoteStep step)
    {
        var byParty = _votes.GetValueOrDefault((attempt, step), []);
        return byParty.Count(votes => votes.Count > 0);
    }

    /// <summary>Whether a quorum voted for one value. The block is null for a nil quorum.</summary>
    public bool IsAgreed(int attempt, VoteStep step, out Hash256? block) => _results.TryGetValue((attempt, step), out block);

    /// <summary>A party that voted for the block, preferring one that precommitted.</summary>
    public int VoterFor(Hash256 block)
    {
        var precommitsFirst = _votes.OrderByDescending(step => step.Key.Step);
        var voters = precommitsFirst.SelectMany(step => step.Value.Index());
        return voters.First(voter => HasVoteFor(voter.Item, block)).Index;
    }

    /// <summary>The prevotes that justify a choice.</summary>
    public IEnumerable<SaidVote> ProofOf(BlockChoice choice)
    {
        var byParty = _votes.GetValueOrDefault((choice.Attempt, VoteStep.Prevote), []);
        var prevotes = byParty.SelectMany((votes, party) => votes.Select(vote => new SaidVote(party, vote)));
        return prevotes.Where(said => said.Vote.Block == choice.Block);
    }

    /// <summary>A party's messages in an attempt.</summary>
    public IEnumerable<BlockMessage> WordsOf(int holder, int attempt)
    {
        if (rules.WriterOf(height, attempt) == holder && ProposalOf(attempt) is { } proposal)
        {
            yield return proposal;
        }

        foreach (var step in Enum.GetValues<VoteStep>())
        {
            foreach (var vote in _votes.TryGetValue((attempt, step), out var votes) ? votes[holder] : [])
            {
                yield return vote;
            }
        }
    }

    private static bool HasVoteFor(List<BlockMessage.Vote> votes, Hash256? block)
    {
        foreach (var vote in votes)
        {
            if (vote.Block == block)
            {
                return true;
            }
        }

        return false;
    }

    private BlockMessage.Proposal? Add(BlockMessage.Proposal proposal)
    {
        if (_proposals.TryAdd(proposal.Attempt, proposal))
        {
            return null;
        }

        var earlier = _proposals[proposal.Attempt];
        return earlier == proposal ? null : earlier;
    }

    private BlockMessage.Vote? Add(int from, BlockMessage.Vote vote)
    {
        var key = (vote.Attempt, vote.Step);
        if (!_votes.TryGetValue(key, out var votes))
        {
            votes = [.. Enumerable.Range(0, rules.Holders).Select(_ => new List<BlockMessage.Vote>(1))];
            _votes.Add(key, votes);
        }

        var own = votes[from];
        if (own.Contains(vote))
        {
            return null;
        }

        // A Byzantine party could vote for unboundedly many blocks, so keep an extra vote only if its block has other votes.
        if (own.Count == 0 || votes.Any(v => v.Exists(other => other.Block == vote.Block)))
        {
            own.Add(vote);
            Judge(key, vote.Block, votes);
        }

        return own[0] == vote ? null : own[0];
    }

    private void Judge((int Attempt, VoteStep Step) key, Hash256? block, List<BlockMessage.Vote>[] votes)
    {
        int voters = votes.Count(own => HasVoteFor(own, block));
        bool isFirstQuorum = voters >= rules.Quorum && _results.TryAdd(key, block);
        if (isFirstQuorum && key.Step == VoteStep.Precommit && block is { } agreed)
        {
            Decision ??= new BlockChoice(agreed, key.Attempt);
        }
    }
}
