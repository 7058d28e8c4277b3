namespace DemoFl.Simulation;

/// <summary>
/// The ledger's invariants, checked with a global view. B1: no honest party keeps an invalid block. B2: under voting, no two keep different
/// blocks at one height. B3: no honest party equivocates, even after a crash. B4 (checked by the cluster): once faults stop, blocks are
/// added. B5: under proof of work, chains soon agree except for their last blocks. With more Byzantine parties than tolerated B2 may fail,
/// and then B6: some party detects the fork.
/// </summary>
/// <param name="isBroken">Whether there are more Byzantine parties than tolerated.</param>
internal sealed class LedgerInvariants(bool isBroken)
{
    private readonly Dictionary<long, Hash256> _agreed = [];
    private readonly Dictionary<(int Holder, long Height, int Attempt, VoteStep? Step), BlockMessage> _said = [];

    /// <summary>Whether two honest parties keep different blocks at one height.</summary>
    public bool IsSplit { get; private set; }

    public void OnSay(int holder, BlockMessage message)
    {
        if (message is BlockMessage.Vote or BlockMessage.Proposal)
        {
            var key = (holder, message.Height, message.Attempt, (message as BlockMessage.Vote)?.Step);
            _said.TryAdd(key, message);
            Promise.Require(
                _said[key] == message,
                $"B3: {holder} says two things about block {message.Height} in attempt {message.Attempt}"
            );
        }
    }

    public void OnKept(int holder, IEnumerable<SimulatedBlock> blocks, bool isProofOfWork)
    {
        foreach (var block in blocks)
        {
            Promise.Require(!block.IsFalse, $"B1: {holder} keeps a false block {block.Title.Height}");
            _agreed.TryAdd(block.Title.Height, block.Hash);
            IsSplit |= !isProofOfWork && _agreed[block.Title.Height] != block.Hash;
            Promise.Require(!IsSplit || isBroken, $"B2: {holder} keeps another block {block.Title.Height} than others");
        }
    }

    public static void RequireOneChain(IReadOnlyList<IReadOnlyList<SimulatedBlock>> chains)
    {
        int settled = chains.Min(c => c.Count) - BlockWork.Settled;
        for (int i = 0; i < settled; i++)
        {
            Promise.Require(
                chains.All(c => c[i].Hash == chains[0][i].Hash),
                $"B5: there are two blocks {i + 1} that are taken to be settled"
            );
        }
    }
}
