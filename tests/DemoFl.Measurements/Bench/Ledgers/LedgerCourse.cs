using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>A ledger from its first block to its last, with all holders in this process.</summary>
/// <param name="Data">The training examples are dealt out at random.</param>
/// <param name="Holders">So many.</param>
/// <param name="Rule">What their vectors count for.</param>
/// <param name="Rounds">Blocks.</param>
internal sealed record LedgerCourse(TrainTest Data, int Holders, AggregationRule Rule, int Rounds)
{
    /// <summary>What a block costs each example.</summary>
    public double Epsilon { get; init; }

    /// <summary>Of the first block.</summary>
    public double LearningRate { get; init; } = 0.02;

    /// <summary>The longest gradient of an example.</summary>
    public double Clip { get; init; } = 1;

    /// <summary>The first so many holders lie: each is what <see cref="Liar"/> makes it.</summary>
    public int Liars { get; init; }

    /// <summary>A holder that lies, by its place, its key and its examples; one that sends noise alone unless something else is set.</summary>
    public Func<int, IdentityKey, Dataset, Holder> Liar { get; init; } = (place, key, examples) => new GarbageHolder(place, key, examples);

    /// <summary>Whether holders vote on each block. That takes most of the time, and the model is the same without.</summary>
    public bool HasVotes { get; init; } = true;

    /// <summary>The share of the test examples that the last model takes for another class, in %.</summary>
    public double Error() => 100 * Model().ErrorOn(Data.Test);

    /// <summary>Behind the last block.</summary>
    public LinearModel Model()
    {
        IdentityKey[] keys = [.. Enumerable.Range(0, Holders).Select(_ => IdentityKey.Create())];
        var terms = new LedgerTerms
        {
            Holders = [.. keys.Select((key, i) => new LedgerHolder($"holder-{i + 1}", [.. key.PublicKey.Span]))],
            Columns = Data.Train.Input.Length,
            Classes = Data.Train.Classes,
            Clip = Clip,
            LearningRate = LearningRate,
            Epsilon = Epsilon,
            Rule = Rule,
        };
        var parts = Partitioner.Split(Data.Train, "iid", Holders, seed: 1);
        Holder[] holders = [.. keys.Select((key, i) => i < Liars ? Liar(i, key, Data.Train.Subset(parts[i])) : new Holder(i, key, Data.Train.Subset(parts[i])))];
        var state = HasVotes
            ? LocalLedger.RunAsync(LedgerStart.Of(terms), holders, Rounds, observer: null, CancellationToken.None).GetAwaiter().GetResult()
            : Enumerable.Range(0, Rounds).Aggregate(LedgerState.Begin(terms), (before, _) => Behind(before, holders));
        Array.ForEach(keys, key => key.Dispose());
        return state.Model;
    }

    /// <summary>One block with the vectors of all, written and judged.</summary>
    private static LedgerState Behind(LedgerState state, Holder[] holders)
    {
        var contributions = Array.ConvertAll(holders, holder => holder.Contribute(state));
        var (next, objection) = state.Judge(state.Next(contributions, writer: 0), contributions);
        return next ?? throw new InvalidOperationException($"Block {state.Height + 1} is refused: {objection}.");
    }
}
