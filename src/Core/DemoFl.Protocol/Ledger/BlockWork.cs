namespace DemoFl.Protocol;

/// <summary>
/// Proof-of-work consensus: the chain with the most cumulative work wins (Nakamoto 2008). Assumes an honest majority of hash power and
/// propagation much faster than the block interval. Forks are then short and resolve quickly.
/// </summary>
internal sealed class BlockWork : IBlockMachine
{
    /// <summary>Confirmations after which a block is considered settled.</summary>
    public const int Settled = 6;

    /// <summary>Maximum orphan blocks; the oldest are evicted.</summary>
    private const int MostWaiting = 1_000;

    private readonly BlockRules _rules;
    private readonly WorkTarget _target;
    private readonly Dictionary<Hash256, Known> _blocks = [];
    private readonly List<(int From, BlockMessage.Found Block)> _waiting = [];
    private readonly HashSet<Hash256> _wrong = [];
    private readonly List<BlockEffect> _outbox = [];
    private Known _tip;
    private int _vectors;
    private TimeSpan? _enough;
    private bool _isWriting;
    private TimeSpan _beatDue;

    /// <summary>Resumes from a stored chain.</summary>
    /// <param name="rules">The party count and timeouts.</param>
    /// <param name="target">The difficulty adjustment.</param>
    /// <param name="begin">The genesis hash.</param>
    /// <param name="chain">All blocks, in order.</param>
    /// <param name="now">On the clock of <see cref="Step"/>.</param>
    public BlockWork(BlockRules rules, WorkTarget target, Hash256 begin, IEnumerable<BlockMessage.Found> chain, TimeSpan now)
    {
        _rules = rules;
        _target = target;
        _beatDue = now + rules.Beat;
        _tip = new Known(new BlockMessage.Found(default, 0, begin, 0, 0), 0);
        _blocks.Add(begin, _tip);
        foreach (var block in chain)
        {
            Add(block);
        }
    }

    /// <inheritdoc/>
    public TimeSpan NextDeadline => !_isWriting && _enough + _rules.Patience is { } due && due < _beatDue ? due : _beatDue;

    /// <inheritdoc/>
    public void Step(BlockInput input, TimeSpan now, List<BlockEffect> effects)
    {
        switch (input)
        {
            case BlockInput.Heard { Message: BlockMessage.Found m, From: var from }:
                Hear(from, m);
                break;
            case BlockInput.Judged m:
                Judge(m.Block, m.Verdict);
                break;
            case BlockInput.Written { Block: var m } when m.Previous == _tip.Block.Block:
                Take(m);
                break;
            case BlockInput.Gathered m:
                _vectors = m.Vectors;
                break;
        }

        Write(now);
        if (now >= _beatDue)
        {
            _beatDue = now + _rules.Beat;
            SayTip();
            AskAgain();
        }

        effects.AddRange(_outbox);
        _outbox.Clear();
    }

    /// <summary>Retries pending blocks with the next party, since the announcer may be down.</summary>
    private void AskAgain()
    {
        for (int i = 0; i < _waiting.Count; i++)
        {
            int next = (_waiting[i].From + 1) % _rules.Holders;
            _waiting[i] = (next == _rules.Self ? (next + 1) % _rules.Holders : next, _waiting[i].Block);
        }

        _waiting.ToList().ForEach(w => Follow(w.From, w.Block));
    }

    private void Hear(int from, BlockMessage.Found block)
    {
        bool isJudged = _blocks.ContainsKey(block.Block) || _wrong.Contains(block.Block);
        if (isJudged || _waiting.Any(w => w.Block.Block == block.Block))
        {
            return;
        }

        _waiting.Add((from, block));
        if (_waiting.Count > MostWaiting)
        {
            _waiting.RemoveAt(0);
        }

        Follow(from, block);
    }

    /// <summary>Requests validation of a block whose header fits its parent, or fetches the parent if it is unknown.</summary>
    private void Follow(int from, BlockMessage.Found block)
    {
        if (_blocks.TryGetValue(block.Previous, out var before))
        {
            if (IsInPlace(block, before.Block))
            {
                _outbox.Add(new BlockEffect.Judge(block.Block, from));
            }
            else
            {
                Refuse(block.Block);
            }
        }
        else if (_wrong.Contains(block.Previous))
        {
            Refuse(block.Block);
        }
        else if (_waiting.All(w => w.Block.Block != block.Previous))
        {
            _outbox.Add(new BlockEffect.Seek(block.Previous, from));
        }
    }

    private bool IsInPlace(BlockMessage.Found block, BlockMessage.Found before) =>
        block.Height == before.Height + 1 && block.Time > before.Time && block.Difficulty == _target.After(before, block.Time);

    private void Judge(Hash256 hash, BlockVerdict verdict)
    {
        int index = _waiting.FindIndex(w => w.Block.Block == hash);
        if (index < 0 || !_blocks.ContainsKey(_waiting[index].Block.Previous))
        {
            return;
        }

        var block = _waiting[index].Block;
        switch (verdict)
        {
            case BlockVerdict.Wrong:
                Refuse(hash);
                break;
            case BlockVerdict.Missing:
                // A party that has the block will announce it again.
                _waiting.RemoveAt(index);
                break;
            default:
                _waiting.RemoveAt(index);
                Take(block);
                break;
        }
    }

    /// <summary>Rejects a block and its descendants.</summary>
    private void Refuse(Hash256 block)
    {
        _wrong.Add(block);
        _waiting.RemoveAll(w => w.Block.Block == block);
        foreach (var (_, next) in _waiting.Where(w => w.Block.Previous == block).ToArray())
        {
            Refuse(next.Block);
        }
    }

    /// <summary>Adds a valid block, received or mined here.</summary>
    private void Take(BlockMessage.Found block)
    {
        var before = _tip;
        Add(block);
        if (_tip != before)
        {
            int lost = DepthOf(before, _tip);
            _outbox.Add(new BlockEffect.Agreed(block.Block, 0));
            if (lost > Settled)
            {
                _outbox.Add(new BlockEffect.Overturned(lost));
            }

            _vectors = 0;
            _enough = null;
            _isWriting = false;
            SayTip();
        }

        foreach (var (from, next) in _waiting.Where(w => w.Block.Previous == block.Block).ToArray())
        {
            Follow(from, next);
        }
    }

    private void Add(BlockMessage.Found block)
    {
        var known = new Known(block, _blocks[block.Previous].Total + block.Difficulty);
        _blocks[block.Block] = known;

        // Break ties by hash, so that all choose the same tip: mining needs a majority's vectors for one parent.
        bool winsTie = known.Total == _tip.Total && block.Block.CompareTo(_tip.Block.Block) < 0;
        if (known.Total > _tip.Total || winsTie)
        {
            _tip = known;
        }
    }

    /// <summary>Reorganisation depth: the blocks of the old chain that the new one lacks.</summary>
    private int DepthOf(Known old, Known tip)
    {
        int depth = 0;
        while (old.Block.Block != tip.Block.Block)
        {
            if (old.Block.Height >= tip.Block.Height)
            {
                old = _blocks[old.Block.Previous];
                depth++;
            }
            else
            {
                tip = _blocks[tip.Block.Previous];
            }
        }

        return depth;
    }

    private void Write(TimeSpan now)
    {
        _enough ??= _vectors >= (_rules.MinVectors ?? _rules.Majority) ? now : null;
        if (!_isWriting && (_vectors == (_rules.AllVectors ?? _rules.Holders) || now >= _enough + _rules.Patience))
        {
            _isWriting = true;
            _outbox.Add(new BlockEffect.Write());
        }
    }

    private void SayTip() =>
        _outbox.Add(new BlockEffect.Say(_tip.Block.Height > 0 ? _tip.Block : new BlockMessage.Standing(_tip.Block.Block, 1, 0)));

    /// <param name="Block">A valid block.</param>
    /// <param name="Total">Cumulative work up to and including it.</param>
    private sealed record Known(BlockMessage.Found Block, UInt128 Total);
}
