using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>
/// In-memory store of the latest blocks, for parties in one process. They start and stop together, so they need neither older blocks nor
/// durable voting state.
/// </summary>
internal sealed class LastBlocks : ILedgerMemory
{
    private const int Kept = 2;

    private readonly Lock _gate = new();
    private readonly Queue<Block> _blocks = new();

    public SavedPromise? Promise => null;

    public void Save(SavedPromise promise, Block? locked) { }

    public Block? FindLocked(Hash256 block) => null;

    public Contribution? FindOwn(Hash256 last) => null;

    public void SaveOwn(Hash256 last, Contribution own) { }

    public void Add(Block block)
    {
        lock (_gate)
        {
            if (_blocks.All(b => b.Head.Hash != block.Head.Hash))
            {
                _blocks.Enqueue(block);
            }

            if (_blocks.Count > Kept)
            {
                _blocks.Dequeue();
            }
        }
    }

    public Block? Behind(Hash256 last)
    {
        lock (_gate)
        {
            return _blocks.FirstOrDefault(b => b.Head.Previous == last);
        }
    }
}
