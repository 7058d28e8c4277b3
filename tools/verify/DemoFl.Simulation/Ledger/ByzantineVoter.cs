namespace DemoFl.Simulation;

/// <summary>
/// A Byzantine party that tries to cause forks and invalid blocks. As proposer it equivocates between two blocks, sometimes invalid; as
/// voter it votes both for and against everything.
/// </summary>
internal sealed class ByzantineVoter(LedgerCluster cluster, int number) : ILedgerMember
{
    private readonly SplitMix64 _randomness = Randomness.For(cluster.Scenario.Common.Seed, $"liar {number}");
    private readonly HashSet<(Hash256 Last, int Attempt)> _written = [];
    private readonly HashSet<Hash256> _contents = [];
    private readonly HashSet<(int? To, Hash256 Block, int Attempt, VoteStep Step)> _voted = [];
    private readonly HashSet<Hash256> _vectors = [];

    public int Number => number;

    public bool Matters => false;

    public void Start() => cluster.Tally.Count("liars");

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
        if (
            cluster.Scenario.RulesOf(number).WriterOf(message.Height, message.Attempt) == number
            && _written.Add((message.Previous, message.Attempt))
        )
        {
            WriteTwo(message);
        }

        if (((message as BlockMessage.Proposal)?.Block ?? (message as BlockMessage.Vote)?.Block) is { } wanted)
        {
            // Vote for the sender's block. Other parties get the same vote, the opposite or none.
            foreach (var step in Enum.GetValues<VoteStep>())
            {
                var vote = new BlockMessage.Vote(message.Previous, message.Height, message.Attempt, step, wanted);
                if (_voted.Add((from, wanted, message.Attempt, step)))
                {
                    cluster.Send(number, from, h => h.Hear(number, vote));
                }

                if (_voted.Add((null, wanted, message.Attempt, step)))
                {
                    Half(vote, _randomness.OneIn(2) ? null : vote with { Block = null });
                }
            }
        }
    }

    public bool Gives(Hash256 block) => _contents.Contains(block) && !_randomness.OneIn(4);

    public IReadOnlyList<SimulatedBlock> Behind(Hash256 last) => [];

    private void WriteTwo(BlockMessage about)
    {
        var before = new BlockMessage.Found(default, about.Height - 1, about.Previous, 0, 0);
        BlockMessage.Proposal Written()
        {
            var title = SimulatedWork.Begin(cluster, before, _randomness).Title;
            cluster.Blocks.Add(
                title.Block,
                new SimulatedBlock(title, _randomness.OneIn(2), [.. Enumerable.Range(0, cluster.Scenario.Common.Members)])
            );
            _contents.Add(title.Block);
            return new BlockMessage.Proposal(
                about.Previous,
                about.Height,
                about.Attempt,
                title.Block,
                _randomness.OneIn(4) ? _randomness.Below(about.Attempt + 1) : null
            );
        }

        Half(Written(), Written());
    }

    /// <summary>Equivocates: one message to some parties, another or none to the rest.</summary>
    private void Half(BlockMessage one, BlockMessage? other) => cluster.SendAll(number, h =>
        {
            if ((_randomness.OneIn(2) ? one : other) is { } told)
            {
                h.Hear(number, told);
            }
        });
}
