namespace DemoFl.Simulation;

/// <summary>A colluding miner that builds a private chain to revert blocks considered final, or mines invalid blocks.</summary>
internal sealed class SecretMiner(LedgerCluster cluster, int number, SecretChain chain) : ILedgerMember
{
    private readonly SplitMix64 _randomness = Randomness.For(cluster.Scenario.Common.Seed, $"miner {number}");
    private readonly HashSet<Hash256> _vectors = [];

    public int Number => number;

    public bool Matters => false;

    public void Start()
    {
        cluster.Tally.Count("liars");
        Work();
    }

    public void Crash() { }

    public void Vanish() { }

    public void Pause() { }

    public void Resume() { }

    public void TakeVector(int from, Hash256 last)
    {
        if (_vectors.Add(last))
        {
            cluster.SendAll(number, h => h.TakeVector(number, last));
        }
    }

    public void Hear(int from, BlockMessage message)
    {
        if (message is BlockMessage.Found found && found.Height > chain.Others.Height && cluster.Blocks[found.Block] is { IsFalse: false })
        {
            chain.Others = found;
        }
    }

    public bool Gives(Hash256 block) => chain.Blocks.Contains(block);

    public IReadOnlyList<SimulatedBlock> Behind(Hash256 last) => [];

    private void Work()
    {
        var tip = chain.Tip;
        var (title, takes) = SimulatedWork.Begin(cluster, tip, _randomness);
        bool isFound = takes <= SimulatedWork.LookAgain;
        cluster.Events.After(isFound ? takes : SimulatedWork.LookAgain, () =>
        {
            if (isFound && tip == chain.Tip)
            {
                Keep(new SimulatedBlock(title, _randomness.OneIn(64), [.. Enumerable.Range(0, cluster.Scenario.Common.Members)]));
            }

            Work();
        });
    }

    /// <summary>Publishes the private chain once it leads, and abandons it when it is too far behind.</summary>
    private void Keep(SimulatedBlock block)
    {
        cluster.Blocks.Add(block.Hash, block);
        chain.Blocks.Add(block.Hash);
        chain.Tip = block.Title;
        if (chain.Tip.Height > chain.Others.Height && _randomness.OneIn(8))
        {
            cluster.SendAll(number, h => h.Hear(number, block.Title));
        }
        else if (block.IsFalse || chain.Tip.Height + BlockWork.Settled < chain.Others.Height)
        {
            chain.Tip = chain.Others;
        }
    }
}

/// <summary>The colluding miners' shared state.</summary>
internal sealed class SecretChain
{
    public HashSet<Hash256> Blocks { get; } = [];

    public BlockMessage.Found Tip { get; set; } = new(default, 0, LedgerCluster.Begin, 0, 0);

    /// <summary>The tip of the public chain.</summary>
    public BlockMessage.Found Others { get; set; } = new(default, 0, LedgerCluster.Begin, 0, 0);
}
