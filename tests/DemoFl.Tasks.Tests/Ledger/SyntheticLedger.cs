using System.Collections.Immutable;
using DemoFl.Identity;
using DemoFl.Learning;

namespace DemoFl.Ledger.Tests;

/// <summary>Ledger parties with synthetic, linearly separable binary data.</summary>
internal sealed class SyntheticLedger : IDisposable
{
    private readonly IdentityKey[] _keys;

    public SyntheticLedger(
        int holders = 5,
        int garbage = 0,
        int byzantine = 0,
        double epsilon = 0,
        int examples = 40,
        string writers = "turns",
        bool hasPseudonyms = false
    )
    {
        _keys = [.. Enumerable.Range(0, holders).Select(_ => IdentityKey.Create())];
        Terms = new LedgerTerms
        {
            Holders = [.. _keys.Select((key, i) => new LedgerHolder($"holder-{i + 1}", [.. key.PublicKey.Span]))],
            Columns = 3,
            Classes = 2,
            Epsilon = epsilon,
            LearningRate = 0.1,
            Writers = WriterRule.Parse(writers)!,
            HasPseudonyms = hasPseudonyms,
        };
        Holders =
        [
            .. _keys.Select(
                (key, i) =>
                {
                    if (i < garbage)
                    {
                        return new GarbageHolder(i, key, ExamplesOf(i, examples), new Random(i).NextBytes);
                    }

                    if (i >= holders - byzantine)
                    {
                        return new LyingHolder(i, key, ExamplesOf(i, examples));
                    }

                    return new Holder(i, key, ExamplesOf(i, examples));
                }
            ),
        ];
    }

    public LedgerTerms Terms { get; }

    public ImmutableArray<Holder> Holders { get; }

    public static Dataset ExamplesOf(int seed, int count)
    {
        var random = new Random(seed);
        float[] features = new float[3 * count];
        int[] labels = new int[count];
        for (int i = 0; i < count; i++)
        {
            var own = features.AsSpan(3 * i, 3);
            foreach (ref float feature in own)
            {
                feature = (2 * random.NextSingle()) - 1;
            }

            labels[i] = own[0] - (2 * own[1]) > 0.1 ? 1 : 0;
        }

        return new Dataset(new InputShape(1, 1, 3), 2, features, labels);
    }

    public IdentityKey KeyOf(int holder) => _keys[holder];

    /// <summary>A valid block with every party's vector, without signatures.</summary>
    public Block BlockAfter(LedgerState state)
    {
        ImmutableArray<Contribution> vectors = [.. Holders.Select(holder => holder.Contribute(state))];
        return new Block(state.Next(vectors, writer: 0), vectors, 0, []);
    }

    /// <summary>Settings of a party without peers.</summary>
    public LedgerNodeSettings SettingsOf(int holder, LedgerTerms terms) =>
        new()
        {
            Terms = terms,
            Holder = Holders[holder],
            Ways = new InProcessLedgerTransport([], holder),
            Memory = new LastBlocks(),
            Judge = new BlockJudge(terms),
            Blocks = 1,
        };

    /// <summary>Runs the ledger to a height and returns one party's events.</summary>
    public async Task<Seen> WriteAsync(int blocks)
    {
        var seen = new Seen();
        await LocalLedger.RunAsync(stop: null, LedgerStart.Of(Terms), Holders, blocks, seen, CancellationToken.None);
        return seen;
    }

    public void Dispose() => Array.ForEach(_keys, key => key.Dispose());

    internal sealed class Seen : ILedgerObserver
    {
        public List<LedgerEvent.Added> Blocks { get; } = [];

        public List<LedgerEvent.Refused> Refused { get; } = [];

        public Action? OnRefused { get; init; }

        public LedgerState State => Blocks[^1].State;

        public void On(LedgerEvent happened)
        {
            Blocks.AddRange(happened is LedgerEvent.Added added ? [added] : []);
            if (happened is LedgerEvent.Refused refused)
            {
                lock (Refused)
                {
                    Refused.Add(refused);
                }

                OnRefused?.Invoke();
            }
        }
    }
}
