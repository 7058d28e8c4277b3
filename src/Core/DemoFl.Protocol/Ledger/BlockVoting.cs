namespace DemoFl.Protocol;

/// <summary>
/// Tendermint consensus with round-robin proposers (Buchman, Kwon, Milosevic 2018, algorithm 1). Safe under any network behaviour while the
/// parties that are Byzantine or lost their state stay within the bound of <see cref="BlockRules.QuorumOf"/>. Live while a quorum is
/// connected.
/// </summary>
internal sealed class BlockVoting : IBlockMachine
{
    /// <summary>Messages buffered per party for the height after the current one.</summary>
    private const int EarlyWords = 4;

    private readonly BlockRules _rules;
    private readonly Dictionary<Hash256, BlockVerdict?> _verdicts = [];
    private readonly List<(int From, BlockMessage Message)> _early = [];
    private readonly HashSet<int> _caught = [];
    private readonly List<BlockEffect> _outbox = [];
    private BlockVoteSet _votes;
    private BlockPromise _promise;
    private Hash256 _last;
    private VoteStep? _cast;
    private Hash256? _draft;
    private bool _isWriting;
    private bool _isOutvoted;
    private int _vectors;
    private int? _ahead;
    private TimeSpan? _enough;
    private TimeSpan? _proposalDue;
    private TimeSpan? _prevotesDue;
    private TimeSpan? _precommitsDue;
    private TimeSpan _beatDue;

    /// <summary>Resumes after a committed block.</summary>
    /// <param name="rules">The party count and timeouts.</param>
    /// <param name="height">The last block's height; 0 for an empty chain.</param>
    /// <param name="last">Its hash; the genesis hash for an empty chain.</param>
    /// <param name="promise">The last persisted voting state, or null.</param>
    /// <param name="now">On the clock of <see cref="Step"/>.</param>
    public BlockVoting(BlockRules rules, long height, Hash256 last, BlockPromise? promise, TimeSpan now)
    {
        _rules = rules;
        _last = last;
        _beatDue = now + rules.Beat;
        _promise = promise?.Height == height + 1 ? promise : new BlockPromise(height + 1, 0);
        _votes = new BlockVoteSet(rules, height + 1);
        foreach (var vote in _promise.Proof)
        {
            _votes.Add(vote.From, vote.Vote, Attempt);
        }

        foreach (var word in _promise.Words)
        {
            _votes.Add(rules.Self, word, Attempt);
            _cast = word is BlockMessage.Vote vote && vote.Attempt == Attempt ? vote.Step : _cast;
        }
    }

    /// <inheritdoc/>
    public TimeSpan NextDeadline =>
        (
            (TimeSpan?[])
                [
                    _cast is null && !IsJudging ? _proposalDue : null,
                    _cast == VoteStep.Prevote ? _prevotesDue : null,
                    _precommitsDue,
                    _cast is null && !_isWriting && IsWriter && _votes.ProposalOf(Attempt) is null ? _enough + _rules.Patience : null,
                ]
        )
            .Append(_beatDue)
            .Min()!
            .Value;

    private int Attempt => _promise.Attempt;

    private bool IsWriter => _rules.WriterOf(_promise.Height, Attempt) == _rules.Self;

    /// <summary>Whether the current proposal is still being validated.</summary>
    private bool IsJudging =>
        _votes.ProposalOf(Attempt) is { } proposal && _verdicts.TryGetValue(proposal.Block, out var verdict) && verdict is null;

    /// <inheritdoc/>
    public void Step(BlockInput input, TimeSpan now, List<BlockEffect> effects)
    {
        switch (input)
        {
            case BlockInput.Heard m:
                Hear(m.From, m.Message);
                break;
            case BlockInput.Gathered m:
                _vectors = m.Vectors;
                break;
            case BlockInput.Written { Block: var m } when _isWriting && m.Previous == _last:
                _draft = m.Block;
                _verdicts[m.Block] = BlockVerdict.Right;
                break;
            case BlockInput.Judged m when _verdicts.ContainsKey(m.Block):
                _verdicts[m.Block] = m.Verdict;
                break;
            case BlockInput.Moved m when m.Height >= _promise.Height:
                Begin(m.Height + 1, m.Last);
                break;
        }

        while (Decide() || FollowOthers() || Propose(now) || Prevote(now) || Precommit(now) || GiveUp(now)) { }

        if (now >= _beatDue)
        {
            Beat(now);
        }

        effects.AddRange(_outbox);
        _outbox.Clear();
    }

    private void Hear(int from, BlockMessage message)
    {
        if (message.Height > _promise.Height)
        {
            // This party usually reaches that height shortly, so catch-up waits for the next retransmission.
            _ahead = from;
            if (message.Height == _promise.Height + 1 && _early.Count(e => e.From == from) < EarlyWords)
            {
                _early.Add((from, message));
            }
        }
        else if (message.Height == _promise.Height && message.Previous != _last)
        {
            _outbox.Add(new BlockEffect.Doubt(from));
        }
        else if (message.Height == _promise.Height && _votes.Add(from, message, Attempt) is { } earlier && _caught.Add(from))
        {
            _outbox.Add(new BlockEffect.Caught(from, earlier, message));
        }
    }

    private void Begin(long height, Hash256 last)
    {
        _promise = new BlockPromise(height, 0);
        _last = last;
        _votes = new BlockVoteSet(_rules, height);
        _vectors = 0;
        _enough = null;
        _ahead = null;
        _isOutvoted = false;
        _verdicts.Clear();
        _caught.Clear();
        Enter(0);
        (int From, BlockMessage Message)[] early = [.. _early];
        _early.Clear();
        Array.ForEach(early, e => Hear(e.From, e.Message));
    }

    private void Enter(int attempt)
    {
        _promise = _promise with { Attempt = attempt, Words = [.. _promise.Words.Where(w => w.Attempt >= attempt - 1)] };
        _cast = null;
        _draft = null;
        _isWriting = false;
        _proposalDue = null;
        _prevotesDue = null;
        _precommitsDue = null;
    }

    private bool Decide()
    {
        if (_votes.Decision is not { } decision || VerdictOn(decision.Block) is not { } verdict || verdict == BlockVerdict.Missing)
        {
            return false;
        }

        if (verdict != BlockVerdict.Wrong)
        {
            _outbox.Add(new BlockEffect.Agreed(decision.Block, decision.Attempt));
            Begin(_promise.Height + 1, decision.Block);
            return true;
        }

        if (!_isOutvoted)
        {
            _isOutvoted = true;
            _outbox.Add(new BlockEffect.Outvoted(decision.Block));
        }

        return false;
    }

    private bool FollowOthers()
    {
        bool isBehind = _votes.Furthest > Attempt;
        if (isBehind)
        {
            Enter(_votes.Furthest);
        }

        return isBehind;
    }

    /// <summary>
    /// As proposer, re-proposes the valid block, or builds a new one once it has all vectors, or a quorum of them after a timeout.
    /// </summary>
    private bool Propose(TimeSpan now)
    {
        _enough ??= _vectors >= (_rules.MinVectors ?? _rules.Quorum) ? now : null;
        if (!IsWriter || _cast is not null || _votes.ProposalOf(Attempt) is not null)
        {
            return false;
        }

        if ((_promise.Valid?.Block ?? _draft) is { } block)
        {
            Say(new BlockMessage.Proposal(_last, _promise.Height, Attempt, block, _promise.Valid?.Attempt));
            return true;
        }

        if (!_isWriting && (_vectors == (_rules.AllVectors ?? _rules.Holders) || now >= _enough + _rules.Patience))
        {
            _isWriting = true;
            _outbox.Add(new BlockEffect.Write());
        }

        return false;
    }

    private bool Prevote(TimeSpan now)
    {
        if (_cast is not null)
        {
            return false;
        }

        if (_votes.ProposalOf(Attempt) is { } proposal && IsProven(proposal))
        {
            if (VerdictOn(proposal.Block) is not { } verdict)
            {
                return false;
            }

            bool isRight = verdict == BlockVerdict.Right || (verdict == BlockVerdict.Incomplete && proposal.Since is not null);
            bool isFree = _promise.Locked is not { } locked || locked.Block == proposal.Block || locked.Attempt <= proposal.Since;
            return Vote(VoteStep.Prevote, isRight && isFree ? proposal.Block : null);
        }

        // The proposal timer starts only once there are enough vectors for a block.
        _proposalDue ??= _enough is null ? null : now + (3 * Wait);
        return now >= _proposalDue && Vote(VoteStep.Prevote, null);
    }

    private bool Precommit(TimeSpan now)
    {
        if (
            _votes.IsAgreed(Attempt, VoteStep.Prevote, out var agreed)
            && agreed is { } block
            && _promise.Valid?.Attempt != Attempt
            && VerdictOn(block) is BlockVerdict.Right or BlockVerdict.Incomplete
        )
        {
            var choice = new BlockChoice(agreed.Value, Attempt);
            _promise = _promise with { Valid = choice, Proof = [.. _votes.ProofOf(choice)] };
            if (_cast == VoteStep.Prevote)
            {
                _promise = _promise with { Locked = _promise.Valid };
                return Vote(VoteStep.Precommit, agreed);
            }
        }

        if (_cast != VoteStep.Prevote)
        {
            return false;
        }

        if (_votes.IsAgreed(Attempt, VoteStep.Prevote, out agreed) && agreed is null)
        {
            return Vote(VoteStep.Precommit, null);
        }

        _prevotesDue ??= _votes.Count(Attempt, VoteStep.Prevote) >= _rules.Quorum ? now + Wait : null;
        return now >= _prevotesDue && Vote(VoteStep.Precommit, null);
    }

    /// <summary>Starts the next attempt when this one fails.</summary>
    private bool GiveUp(TimeSpan now)
    {
        _precommitsDue ??= _votes.Count(Attempt, VoteStep.Precommit) >= _rules.Quorum ? now + Wait : null;
        bool isOver = now >= _precommitsDue || (_votes.IsAgreed(Attempt, VoteStep.Precommit, out var agreed) && agreed is null);
        if (!isOver)
        {
            return false;
        }

        // Cast the remaining votes: parties that received nothing from Byzantine ones need them for a quorum.
        if (_cast is null)
        {
            Vote(VoteStep.Prevote, null);
        }

        if (_cast == VoteStep.Prevote)
        {
            Vote(VoteStep.Precommit, null);
        }

        Enter(Attempt + 1);
        return true;
    }

    /// <summary>The timeout, which grows with each attempt until it exceeds the network delay.</summary>
    private TimeSpan Wait => _rules.Patience * (1 + Attempt);

    /// <summary>A re-proposal needs a prevote quorum from an earlier attempt.</summary>
    private bool IsProven(BlockMessage.Proposal proposal) =>
        proposal.Since is not { } since
        || (since < proposal.Attempt && _votes.IsAgreed(since, VoteStep.Prevote, out var agreed) && agreed == proposal.Block);

    /// <summary>The block's verdict, requested on first use; null until the host replies.</summary>
    private BlockVerdict? VerdictOn(Hash256 block)
    {
        if (!_verdicts.TryGetValue(block, out var verdict))
        {
            _verdicts.Add(block, null);
            _outbox.Add(
                new BlockEffect.Judge(
                    block,
                    _votes.ProposalOf(Attempt)?.Block == block ? _rules.WriterOf(_promise.Height, Attempt) : _votes.VoterFor(block)
                )
            );
        }

        return verdict;
    }

    private bool Vote(VoteStep step, Hash256? block)
    {
        _cast = step;
        Say(new BlockMessage.Vote(_last, _promise.Height, Attempt, step, block));
        return true;
    }

    private void Say(BlockMessage message)
    {
        _promise = _promise with { Words = _promise.Words.Add(message) };
        _outbox.Add(new BlockEffect.Save(_promise));
        _outbox.Add(new BlockEffect.Say(message));
        _votes.Add(_rules.Self, message, Attempt);
    }

    /// <summary>
    /// Retransmits this party's status and messages, the messages that ended the previous attempt, and the prevotes for its valid block.
    /// </summary>
    private void Beat(TimeSpan now)
    {
        _beatDue = now + _rules.Beat;
        if (_ahead is { } other)
        {
            _ahead = null;
            _outbox.Add(new BlockEffect.CatchUp(other));
        }

        foreach (var (block, _) in _verdicts.Where(v => v.Value == BlockVerdict.Missing).ToArray())
        {
            _verdicts.Remove(block);
        }

        _outbox.Add(new BlockEffect.Say(new BlockMessage.Standing(_last, _promise.Height, Attempt)));
        _outbox.AddRange(_votes.WordsOf(_rules.Self, Attempt).Select(m => new BlockEffect.Say(m)));
        int writer = _rules.WriterOf(_promise.Height, Attempt);
        if (writer != _rules.Self && _votes.ProposalOf(Attempt) is { } proposal)
        {
            _outbox.Add(new BlockEffect.Repeat(writer, proposal));
        }

        for (int holder = 0; holder < _rules.Holders; holder++)
        {
            // A Byzantine party may have sent its votes only to this one.
            _outbox.AddRange(_votes.WordsOf(holder, Attempt - 1).Select(m => new BlockEffect.Repeat(holder, m)));
        }

        if (_promise.Valid?.Attempt < Attempt - 1)
        {
            _outbox.AddRange(_promise.Proof.Select(v => new BlockEffect.Repeat(v.From, v.Vote)));
        }
    }
}
