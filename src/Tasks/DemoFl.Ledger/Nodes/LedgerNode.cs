using DemoFl.Consent;
using DemoFl.Protocol;
using DemoFl.Wire;

namespace DemoFl.Ledger;

/// <summary>
/// Hosts one ledger party: contributes a vector to every block and takes part in consensus. One mailbox and loop drive the
/// <see cref="IBlockMachine"/>; slow work runs in the background. Public methods are thread-safe.
/// </summary>
internal sealed class LedgerNode
{
    private const int MailCapacity = 65_536;

    private readonly LoopInbox<object> _inbox;
    private readonly VectorPool _vectors = new();
    private readonly SignedMessageStore _messages = new();
    private readonly TaskCompletionSource<LedgerState> _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LedgerNodeSettings _settings;
    private readonly LedgerChain _chain;
    private readonly IBlockMachine _machine;
    private readonly BlockFetcher _inquiry;
    private readonly OwnVector _own;
    private readonly PseudonymIssuer _issuer;
    private readonly List<BlockEffect> _effects = [];
    private CancellationToken _stop;

    /// <summary>The greatest height at which this party knows that it voted. Votes are stored before they are sent.</summary>
    private long _votedHeight;
    private bool _hasLostVotes;

    /// <summary>Completes with the next block.</summary>
    private volatile TaskCompletionSource _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Generation counter, incremented per block, which aborts work on earlier blocks.</summary>
    private volatile int _generation;

    /// <param name="settings">The party's settings.</param>
    /// <param name="chain">Its ledger so far.</param>
    public LedgerNode(LedgerNodeSettings settings, LedgerChain chain)
    {
        _settings = settings;
        _chain = chain;
        _inbox = new LoopInbox<object>(new BlockInput.Tick(), MailCapacity, settings.Clock);
        _inquiry = new BlockFetcher(settings, chain, _vectors);
        _own = new OwnVector(settings);
        _issuer = new PseudonymIssuer(settings.Holder);
        var promise = settings.Memory.Promise;
        _votedHeight = promise?.Promise.Height ?? 0;
        promise?.Proof.ToList().ForEach(_messages.Add);
        _machine = Terms.Writers.Begin(
            new BlockRules(settings.Holder.Place, Terms.Holders.Length, settings.Patience, settings.Beat)
            {
                AllVectors = Terms.DataHolders,
                MinVectors = Terms.MinVectors,
            },
            chain.Titles,
            promise?.Promise
        );
    }

    /// <summary>Completes when the target height is reached or the stop criterion is met.</summary>
    public Task<LedgerState> Finished => _finished.Task;

    private LedgerTerms Terms => _settings.Terms;

    /// <summary>Runs until cancelled, even after the target height, because peers may still need this party's blocks.</summary>
    /// <exception cref="LedgerBrokenException">More parties are Byzantine than the ledger tolerates.</exception>
    /// <exception cref="IOException">A durable write failed.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        _stop = stop;
        Begin();
        try
        {
            while (true)
            {
                switch (await _inbox.NextAsync(_machine.NextDeadline, stop))
                {
                    case SignedWord word when word.IsGenuine(Terms):
                        _messages.Add(word);
                        Step(new BlockInput.Heard(word.From, word.Message));
                        break;
                    case BlockInput input:
                        Step(input);
                        break;
                    case Action act:
                        act();
                        break;
                }
            }
        }
        catch (Exception e)
        {
            _generation++;
            _finished.TrySetException(e);
            throw;
        }
    }

    /// <summary>Receives a signed consensus message, possibly relayed by another party.</summary>
    public void Hear(SignedWord word) => Post(word);

    /// <summary>Receives a contribution for the block after the given parent.</summary>
    public void Take(Hash256 last, Contribution vector)
    {
        if (_settings.Judge.IsRight(last, vector) && _vectors.Add(last, vector))
        {
            Post((Action)(() => Count(last)));
        }
    }

    /// <summary>A block that this party has seen, or null.</summary>
    public Block? Find(Hash256 block) => _settings.Judge.Find(block)?.Block;

    /// <summary>A pending contribution by hash, or null.</summary>
    public Contribution? FindVector(Hash256 vector) => _vectors.Find(vector);

    /// <summary>Whether a party's own contribution for the block after the given parent is still needed.</summary>
    internal bool Lacks(Hash256 last, Hash256 vector, int from) => _vectors.Lacks(last, vector, Terms.HasPseudonyms ? null : from);

    /// <summary>Whether a block has the contributions that its header names, each signed for it.</summary>
    internal bool IsIntact(Block block) =>
        BlockHead.HashOf(block.Contributions) == block.Head.Contributions
        && block.Contributions.All(c => _settings.Judge.IsRight(block.Head.Previous, c));

    /// <summary>A block's successor in this party's chain, or null.</summary>
    public Block? Behind(Hash256 last) => _settings.Memory.Behind(last);

    /// <summary>Blind-signs a peer's pseudonym for the next block; null if this party's tip still differs after a short wait.</summary>
    /// <param name="holder">The requester's party index.</param>
    /// <param name="last">The last block.</param>
    /// <param name="blinded">The blinded message; empty to request only the key.</param>
    public async Task<PassAnswer?> AdmitAsync(int holder, Hash256 last, ReadOnlyMemory<byte> blinded)
    {
        var moved = _moved;
        if (last != _chain.State.Last)
        {
            // The requester may have seen the latest block just before this party.
            await ChangeSignal.EndsWithinAsync(moved.Task, _settings.Beat, _settings.Clock);
        }

        return Terms.HasPseudonyms && Terms.HasData(holder) && last == _chain.State.Last
            ? await _issuer.AnswerAsync(holder, last, blinded)
            : null;
    }

    /// <summary>Posts without waiting, even if the mailbox is full or closed.</summary>
    private void Post(object item) => _ = _inbox.PostAsync(item).AsTask();

    /// <summary>Starts work on the next height.</summary>
    private void Begin()
    {
        _generation++;
        var moved = _moved;
        _moved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        moved.TrySetResult();
        var state = _chain.State;
        _messages.ForgetUpTo(state.Height);
        _vectors.Forget(state.Title.Previous);
        if (_settings.EndsAt(state))
        {
            _finished.TrySetResult(state);
            return;
        }

        int generation = _generation;
        RunInBackground(async stop =>
        {
            foreach (var party in _settings.InStepWith)
            {
                await party.WaitForHeightAsync(state.Height, stop);
            }

            if (_generation != generation)
            {
                return null;
            }

            await foreach (var (own, permit) in _own.MakeAsync(state, () => _generation != generation, stop))
            {
                permit.Require(Payload.Vector, run: default, new Round((ulong)state.Height + 1));
                _vectors.Own(state.Last, own);
                Take(state.Last, own);
                _settings.Ways.Offer(state.Last, own);
            }

            return null;
        });
        Count(state.Last);
    }

    private async Task WaitForHeightAsync(long height, CancellationToken stop)
    {
        // The signal is read before the height, so that a block between the two reads is not missed.
        for (var moved = _moved; _chain.State.Height < height; moved = _moved)
        {
            await moved.Task.WaitAsync(stop);
        }
    }

    private void Count(Hash256 last)
    {
        if (last == _chain.State.Last && !_settings.EndsAt(_chain.State))
        {
            Step(new BlockInput.Gathered(_vectors.For(last).Length));
        }
    }

    private void Step(BlockInput input)
    {
        int first = _effects.Count;
        _machine.Step(input, _inbox.Now, _effects);
        if (first > 0)
        {
            // Re-entrant call from an effect: the outer loop runs the new effects after the earlier ones.
            return;
        }

        for (int i = 0; i < _effects.Count; i++)
        {
            Do(_effects[i]);
        }

        _effects.Clear();
    }

    private void Do(BlockEffect effect)
    {
        switch (effect)
        {
            case BlockEffect.Save m:
                Save(m.Promise);
                break;
            case BlockEffect.Say m:
                Say(m.Message);
                break;
            case BlockEffect.Repeat m when _messages.Find(m.From, m.Message) is { } word:
                _settings.Ways.Tell(word);
                break;
            case BlockEffect.Write:
                Write();
                break;
            case BlockEffect.Judge m:
                RunInBackground(async stop =>
                    await _inquiry.JudgeAsync(m.Block, m.From, stop) is var verdict
                        ? () => Step(new BlockInput.Judged(m.Block, verdict))
                        : null
                );
                break;
            case BlockEffect.Agreed m:
                _chain.Agree(m.Block, written => Terms.Writers.Agree(written, m.Attempt, _messages));
                Begin();
                break;
            case BlockEffect.CatchUp m:
                RunInBackground(async stop => await _inquiry.FetchBehindAsync(m.From, stop) is { } news ? () => CatchUp(news) : null);
                break;
            case BlockEffect.Seek m:
                RunInBackground(stop => SeekAsync(m.Block, m.From, stop));
                break;
            case BlockEffect.Doubt m:
                BlockMessage.Found[] titles = [.. _chain.Titles];
                RunInBackground(async stop =>
                    await _inquiry.FindForkAsync(m.From, titles, stop) is { } fork ? () => throw new LedgerBrokenException(fork) : null
                );
                break;
            case BlockEffect.Caught m:
                _settings.Observer?.On(new LedgerEvent.Caught(Terms.Holders[m.Who].Name, [.. ProofOf(m)]));
                break;
            case BlockEffect.Overturned m:
                _settings.Observer?.On(new LedgerEvent.Overturned(m.Blocks));
                break;
            case BlockEffect.Outvoted m:
                throw new LedgerBrokenException(
                    $"More than two thirds of the parties have voted for an invalid block {_chain.State.Height + 1}: {_settings.Judge.Find(m.Block)?.Objection}. This party has stopped; contact their operators."
                );
        }
    }

    private void Save(BlockPromise promise)
    {
        _votedHeight = promise.Height;
        var votes = promise.Proof.Select(p => _messages.Find(p.From, p.Vote)).OfType<SignedWord>();
        var saved = new SavedPromise(promise, [.. votes]);
        _settings.Memory.Save(saved, promise.Locked is { } locked ? Find(locked.Block) : null);
    }

    private async Task<Action?> SeekAsync(Hash256 block, int from, CancellationToken stop)
    {
        var found = await _settings.Ways.FetchAsync(from, block, stop);
        if (found is null || found.Head.Hash != block)
        {
            return null;
        }

        return () => Step(new BlockInput.Heard(from, found.Head.Title));
    }

    /// <summary>The signed copies of an equivocating party's two messages, unless they were evicted.</summary>
    private IEnumerable<SignedWord> ProofOf(BlockEffect.Caught caught)
    {
        SignedWord?[] copies = [_messages.Find(caught.Who, caught.First), _messages.Find(caught.Who, caught.Second)];
        return copies.OfType<SignedWord>();
    }

    private void Say(BlockMessage message)
    {
        var word = _settings.Holder.Sign(message);
        _messages.Add(word);
        _settings.Ways.Tell(word);
        var last = _chain.State.Last;
        if (message is BlockMessage.Standing or BlockMessage.Found)
        {
            // These messages repeat periodically, so re-offer the vector to peers that missed it.
            foreach (var own in _vectors.OwnFor(last))
            {
                _settings.Ways.Offer(last, own);
            }
        }
    }

    private void Write()
    {
        var state = _chain.State;
        var vectors = _vectors.For(_chain.State.Last);
        int generation = _generation;
        RunInBackground(_ =>
        {
            if (
                Terms.Writers.Finish(_settings.Holder.Write(state, vectors), state, _settings.Clock, () => _generation != generation)
                is not { } head
            )
            {
                return Task.FromResult<Action?>(null);
            }

            var written = _settings.Judge.Judge(state, new Block(head, vectors, 0, [.. Terms.Writers.Vouch(head, _settings.Holder)]));
            if (written.Next is null && !Terms.Writers.HasVotes)
            {
                // A Byzantine miner announces its invalid block, and goes on from the next valid one.
                return Task.FromResult<Action?>(() => Say(head.Title));
            }

            return Task.FromResult<Action?>(() => Step(new BlockInput.Written(head.Title)));
        });
    }

    private void CatchUp(IReadOnlyList<(Block Block, LedgerState State)> news)
    {
        if (news[0].Block.Head.Previous == _chain.State.Last)
        {
            foreach (var (block, state) in news)
            {
                _chain.Add(block, state);
                if (!_hasLostVotes && state.Height > _votedHeight && block.Signatures.Any(s => s.Holder == _settings.Holder.Place))
                {
                    _hasLostVotes = true;
                    _settings.LostVotes?.Invoke(state.Height);
                }
            }

            Step(new BlockInput.Moved(_chain.State.Height, _chain.State.Last));
            Begin();
        }
    }

    /// <summary>Runs work in the background and its continuation on the loop. Exceptions are rethrown on the loop.</summary>
    private void RunInBackground(Func<CancellationToken, Task<Action?>> work) =>
        _ = Task.Factory.StartNew(
            async () =>
            {
                try
                {
                    if (await work(_stop) is { } next)
                    {
                        Post(next);
                    }
                }
                catch (OperationCanceledException) when (_stop.IsCancellationRequested)
                {
                    // The node is stopping.
                }
#pragma warning disable CA1031 // Every exception is rethrown on the loop.
                catch (Exception e)
#pragma warning restore CA1031
                {
                    var failure = System.Runtime.ExceptionServices.ExceptionDispatchInfo.Capture(e);
                    Post((Action)failure.Throw);
                }
            },
            CancellationToken.None,
            Terms.Writers.IsLongWork ? TaskCreationOptions.LongRunning : TaskCreationOptions.None,
            TaskScheduler.Default
        );
}
