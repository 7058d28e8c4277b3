using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>A complete ledger run with all parties in this process. It leaves out the votes, which do not affect the model.</summary>
/// <param name="Data">The dataset; training examples are partitioned at random.</param>
/// <param name="Holders">Number of parties.</param>
/// <param name="Rule">The aggregation rule.</param>
/// <param name="Rounds">Blocks.</param>
internal sealed record LedgerCourse(TrainTest Data, int Holders, AggregationRule Rule, int Rounds)
{
    /// <summary>Epsilon per example and block.</summary>
    public double Epsilon { get; init; }

    /// <summary>A total epsilon in place of <see cref="Epsilon"/>, or null.</summary>
    public EpsilonSchedule? Schedule { get; init; }

    /// <summary>The learning rate of the first block.</summary>
    public double LearningRate { get; init; } = 0.02;

    /// <summary>How the learning rate changes from block to block.</summary>
    public LearningRateSchedule RateSchedule { get; init; } = LearningRateSchedule.Sqrt;

    /// <summary>L2 clipping norm of an example's gradient.</summary>
    public double Clip { get; init; } = 1;

    /// <summary>Test error of the final model, in %.</summary>
    public double Error() => 100 * Model().ErrorOn(Data.Test);

    /// <summary>The model after the last block.</summary>
    private DenseNetwork Model()
    {
        IdentityKey[] keys = [.. Enumerable.Range(0, Holders).Select(_ => IdentityKey.Create())];
        var terms = new LedgerTerms
        {
            Holders = [.. keys.Select((key, i) => new LedgerHolder($"holder-{i + 1}", [.. key.PublicKey.Span]))],
            Columns = Data.Train.Input.Length,
            Classes = Data.Train.Classes,
            Clip = Clip,
            LearningRate = LearningRate,
            RateSchedule = RateSchedule,
            Epsilon = Epsilon,
            Schedule = Schedule,
            Rule = Rule,
        };
        var parts = Partitioner.Split(Data.Train, "iid", Holders, seed: 1);
        var datasets = parts.Select(part => Data.Train.Subset(part)).ToArray();
        Holder[] holders = [.. keys.Select((key, index) => new Holder(index, key, datasets[index]))];
        var state = LedgerState.Begin(terms);
        for (int round = 0; round < Rounds; round++)
        {
            state = NextState(state, holders);
        }

        Array.ForEach(keys, key => key.Dispose());
        return state.Network;
    }

    /// <summary>Writes and validates one block with all parties' vectors.</summary>
    private static LedgerState NextState(LedgerState state, Holder[] holders)
    {
        var contributions = Array.ConvertAll(holders, holder => holder.Contribute(state));
        var (next, objection) = state.Judge(state.Next(contributions, writer: 0), contributions);
        return next ?? throw new InvalidOperationException($"Block {state.Height + 1} is refused: {objection}.");
    }
}
