using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests.Subjects;

/// <summary>Custom server-side strategies.</summary>
public sealed class StrategyTests
{
    private static readonly NodeId[] Nodes = [.. Enumerable.Range(1, 8).Select(i => new NodeId(Hash256.Of([(byte)i])))];

    private static readonly RoundSpec Spec = new(
        new RunId(1),
        new Round(7),
        default,
        Layout.Masked,
        new EncodingRules(32, 0.5, 1000, Lanes.LossFractionBits, 0.001, 1000),
        new TrainingPlan("external", 3, 1, 32, 0.05, 0, 0, 1),
        [.. Nodes.Take(4)],
        3,
        TimeSpan.FromSeconds(1),
        TimeSpan.FromSeconds(1)
    );

    private static readonly CoordinatorRules Rules = new(
        Spec.Run,
        3,
        ElectionMode.First,
        default,
        default,
        4,
        0.5,
        3,
        Spec.Layout,
        Spec.Encoding,
        Spec.Training,
        Spec.UploadDeadline,
        Spec.CloseDeadline,
        9
    );

    [Fact]
    public void Take_Strategy_GetsTheMeanAloneAndMakesTheModel()
    {
        StrategyRound? seen = null;
        var step = Take(
            (round, model) =>
            {
                seen = round;
                model[0] = 42;
            }
        );
        Assert.Equal([42f, 2, 3], step.Parameters.ToArray());
        Assert.All(seen!.Mean.ToArray().Zip([0.25f, -0.25f, 0]), pair => Assert.InRange(pair.First - pair.Second, -1e-4, 1e-4));
        Assert.Equal((2, 4, 400UL), (seen.Number, seen.Parties, seen.Totals.SampleCount));
        Assert.Equal(Spec.Participants, seen.Asked);
    }

    [Fact]
    public void Take_WhatAStrategyLeaves_IsThereInTheNextRoundAndDrawsItsParties()
    {
        var step = Take(
            (round, _) =>
            {
                round.Memory = [1, 2, 3];
                round.Weights[Nodes[1]] = 0;
                round.Weights[Nodes[2]] = 2.5;
            }
        );
        var question = Assert.IsType<NextStep.Ask>(Run((_, _) => { }).Next(step)).Question;
        Assert.Equal([(Nodes[1], 0d), (Nodes[2], 2.5)], question.Weights.OrderBy(w => w.Value).Select(w => (w.Key, w.Value)));
        Take(
            (round, _) =>
            {
                Assert.Equal([1, 2, 3], round.Memory);
                Assert.Equal(2.5, round.Weights[Nodes[2]]);
            },
            step
        );
        Assert.Empty(Assert.IsType<NextStep.Ask>(new TrainingRun(Rules).Next(step)).Question.Weights);
    }

    [Fact]
    public void Take_StrategyThatCannotBe_GivesTheRoundUpWithItsReason()
    {
        Assert.Equal("the strategy failed: no luck", Reason((_, _) => throw new InvalidOperationException("no luck")));
        Assert.StartsWith("the next model is not finite in ", Reason((_, model) => model[1] = float.NaN));
        Assert.StartsWith(
            "the strategy wants to keep 1,073,741,825 bytes",
            Reason((round, _) => round.Memory = new byte[StrategyRound.MaxMemory + 1]),
            StringComparison.Ordinal
        );
        Assert.EndsWith(
            "the weight -1; it must be 0 or more",
            Reason((round, _) => round.Weights[Nodes[0]] = -1),
            StringComparison.Ordinal
        );
    }

    /// <summary>Two of eight are sampled. Twice the weight means twice as often, and weight 0 is sampled only as a last resort.</summary>
    [Fact]
    public void Draw_Weights_AreHowOftenOneIsDrawn()
    {
        var draw = new SplitMix64(5);
        var often = new int[8];
        for (int i = 0; i < 8000; i++)
        {
            foreach (int one in draw.Draw([0, 1, 2, 3, 4, 5, 6, 7], 1, n => n switch
                    {
                        0 => 0,
                        1 => 3,
                        _ => 1,
                    }))
            {
                often[one]++;
            }
        }

        Assert.Equal(0, often[0]);
        Assert.InRange(often[1], 2400, 2940);
        Assert.All(often[2..], n => Assert.InRange(n, 750, 1030));
        Assert.Equal(0, draw.Draw([0, 1, 2], 3, n => n == 0 ? 0 : 1)[2]);
    }

    private static TrainingRun Run(Action<StrategyRound, float[]> step) => new(Rules) { Strategy = new Given(step) };

    private static string Reason(Action<StrategyRound, float[]> step) => Assert.Throws<UnusableSumException>(() => Take(step)).Message;

    private static TrainingState Take(Action<StrategyRound, float[]> step, TrainingState? state = null)
    {
        float[] start = [1, 2, 3];
        state ??= new TrainingState(MemoryMarshal.AsBytes(start.AsSpan()).ToArray(), 1, new ClipState(0.5, 0), null, null);
        var encoding = new Sharing.Encoding(RingWidth.Bits32, Spec.Participants.Length, Spec.Encoding.Clip, Spec.Encoding.MaxSampleCount);
        var sum = new RingVector(RingWidth.Bits32, 3);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        float[] after = [.. state.Parameters];
        after[0] += 0.25f;
        after[1] -= 0.25f;
        for (int party = 0; party < 4; party++)
        {
            var own = new RingVector(RingWidth.Bits32, 3);
            FixedPoint.EncodeDelta(state.Parameters, after, encoding.Weight(100), encoding, new NoLuck(), own);
            sum.Add(own);
            lanes.Add(new Lanes(100, 0, 5, 50, 100).ToVector());
        }

        return (TrainingState)Run(step).Take(state, Spec, new RoundSum(4, sum, lanes, [])).State;
    }

    private sealed class NoLuck : IRoundingSource
    {
        public void Fill(Span<byte> bytes) => bytes.Clear();
    }

    private sealed class Given(Action<StrategyRound, float[]> step) : IStrategy
    {
        public void Step(StrategyRound round, Span<float> model)
        {
            float[] copy = model.ToArray();
            step(round, copy);
            copy.CopyTo(model);
        }
    }
}
