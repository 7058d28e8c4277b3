using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>A party's chain and the state at its tip. Single writer; any thread may read the state.</summary>
internal sealed class LedgerChain
{
    private readonly List<BlockMessage.Found> _titles;
    private readonly ILedgerMemory _memory;
    private readonly BlockJudge _validator;
    private readonly ILedgerObserver? _observer;
    private volatile LedgerState _state;

    /// <param name="start">The existing chain.</param>
    /// <param name="memory">Block storage.</param>
    /// <param name="judge">Holds the validation results of committed blocks.</param>
    /// <param name="observer">Notified of new blocks; may be null.</param>
    public LedgerChain(LedgerStart start, ILedgerMemory memory, BlockJudge judge, ILedgerObserver? observer)
    {
        _state = start.State;
        _titles = [.. start.Titles];
        _memory = memory;
        _validator = judge;
        _observer = observer;
        judge.Serve(this);
    }

    /// <summary>State at the tip.</summary>
    public LedgerState State => _state;

    internal IReadOnlyList<BlockMessage.Found> Titles => _titles;

    /// <summary>Commits a block and any missing ancestors.</summary>
    internal void Agree(Hash256 block, Func<Block, Block> complete)
    {
        var branch = new Stack<ValidatedBlock>();
        for (var next = block; ; next = branch.Peek().Block.Head.Previous)
        {
            branch.Push(
                _validator.Find(next)
                    ?? throw new LedgerBrokenException(
                        "The other parties' chain diverges from this one by more than 100 blocks. Restart this party with a new folder."
                    )
            );
            int height = (int)branch.Peek().Block.Head.Height;
            if (height <= _titles.Count && _titles[height - 1].Block == branch.Peek().Block.Head.Previous)
            {
                break;
            }
        }

        foreach (var validated in branch)
        {
            Add(
                complete(validated.Block),
                validated.Next
                    ?? throw new LedgerBrokenException(
                        $"The parties have committed an invalid block {validated.Block.Head.Height}: {validated.Objection}."
                    )
            );
        }
    }

    internal void Add(Block block, LedgerState state)
    {
        _memory.Add(block);
        _titles.RemoveRange((int)state.Height, _titles.Count - (int)state.Height);
        _titles.Add(state.Title);
        _state = state;
        _observer?.On(new LedgerEvent.Added(block, state));
    }

    /// <summary>State after a block that is in this chain or was validated recently; otherwise null.</summary>
    internal LedgerState? StateBehind(Hash256 block)
    {
        if (_state is var last && last.Last == block)
        {
            return last;
        }

        if (_validator.Find(block)?.Next is { } known)
        {
            return known;
        }

        var state = LedgerState.Begin(last.Terms);
        while (state.Last != block && _memory.Behind(state.Last) is { } next)
        {
            state = state.And(next);
        }

        return state.Last == block ? state : null;
    }
}
