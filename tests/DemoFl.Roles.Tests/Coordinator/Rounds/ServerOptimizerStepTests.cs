using DemoFl.Coordinator.Rounds;
using DemoFl.Learning;
using DemoFl.Sharing;

namespace DemoFl.Coordinator.Tests.Rounds;

/// <summary>The server step, with and without a server optimiser.</summary>
public sealed class ServerOptimizerStepTests
{
    private static readonly float[] Start = [1, 2, 3, 4, 5, 6, 7, 8];
    private static readonly float[] Delta = [0.5f, -0.25f, 0.1f, 0, 1e-4f, 0.3f, -0.7f, 0.05f];

    [Fact]
    public void Take_BeforeTraining_AddsTheAggregateAndKeepsTheOptimisersStateAndTheClip()
    {
        var moments = Begin(new ServerStep(ServerMethod.Adam, 0.5, 0.9, 0.99, 0.001));
        var spec = SpecOf(default);
        var after = Take(
            spec with
            {
                Training = spec.Training with { Stage = TrainingStage.Means },
            },
            ModelSteps.StateOf(Start, moments),
            clipped: 0
        ).State;
        Assert.Same(moments, after.Moments);
        Assert.Equal(new ClipState(0.5, 0), after.Clip);
        Assert.Equal(Start.Zip(Delta, (w, d) => (float)(w + (double)d)), after.Parameters.ToArray());
    }

    [Fact]
    public void Take_ClippedValues_EndTheRunOnlyInTheStatistics()
    {
        var training = SpecOf(default);
        var means = training with { Training = training.Training with { Stage = TrainingStage.Means } };

        Assert.True(Assert.Throws<UnusableSumException>(() => Take(means, ModelSteps.StateOf(Start), clipped: 3)).EndsRun);
        Assert.Null(Take(training, ModelSteps.StateOf(Start), clipped: 3).Notice);
    }

    [Theory]
    [InlineData(ServerMethod.Momentum)]
    [InlineData(ServerMethod.Adam)]
    [InlineData(ServerMethod.Yogi)]
    internal void Take_WithAnOptimiser_StepsByTheOraclesBits(ServerMethod method)
    {
        var step = new ServerStep(method, 0.5, 0.9, 0.99, 0.001);
        var spec = SpecOf(step);
        var state = ModelSteps.StateOf(Start, Begin(step));
        var (w, m, v) = (Start.ToArray(), new float[8], Enumerable.Repeat(1e-6f, 8).ToArray());
        for (int round = 0; round < 3; round++)
        {
            var before = state;
            (state, var totals, _) = Take(spec, state);
            Assert.Equal(10u, totals.SampleCount);
            for (int i = 0; i < 8; i++)
            {
                double d = Delta[i];
                m[i] = (float)((0.9 * m[i]) + ((method == ServerMethod.Momentum ? 1 : 1 - 0.9) * d));
                v[i] =
                    method == ServerMethod.Adam
                        ? (float)((0.99 * v[i]) + ((1 - 0.99) * (d * d)))
                        : (float)(v[i] - ((1 - 0.99) * (d * d) * Math.Sign(v[i] - (d * d))));
                w[i] = (float)(w[i] + (0.5 * (method == ServerMethod.Momentum ? m[i] : m[i] / (Math.Sqrt(v[i]) + 0.001))));
            }

            Assert.Equal(w, state.Parameters.ToArray());
            Assert.Equal(method == ServerMethod.Momentum ? m : [.. m, .. v], state.Moments!.Values.ToArray());
            Assert.NotEqual(before.Hash, state.Hash);
        }
    }

    [Fact]
    public void Take_StepThatLeavesTheFloats_IsAnUnusableSumAndChangesNothing()
    {
        var step = new ServerStep(ServerMethod.Momentum, 100, 0.9, 0, 0);
        var moments = new Moments(Begin(step).Layout, [float.MaxValue, 0, 0, 0, 0, 0, 0, 0]);
        var state = ModelSteps.StateOf(Start, moments);
        var refused = Assert.Throws<UnusableSumException>(() => Take(SpecOf(step), state));

        Assert.Contains("learning rate (100)", refused.Message, StringComparison.Ordinal);
        Assert.Equal(Start, state.Parameters.ToArray());
        Assert.Equal(float.MaxValue, moments.Values[0]);
    }

    private static RoundSpec SpecOf(ServerStep step)
    {
        var spec = Some.Spec(Layout.Plain);
        return spec with { Training = spec.Training with { Server = step } };
    }

    private static Moments Begin(ServerStep step) => Moments.Begin(step, Some.Job().Parameters)!;

    private static (TrainingState State, Protocol.RoundTotals Totals, Protocol.CoordinatorEvent? Notice) Take(
        RoundSpec spec,
        TrainingState state,
        int clipped = 0
    )
    {
        var sum = Aggregate.OfUploads(spec, [Uploaded.Received(Some.Floats(Delta), Some.Lane(10, clipped: (ulong)clipped))]).Over(1);
        var step = new TrainingRun(Some.Rules()).Take(state, spec, sum);
        return ((TrainingState)step.State, step.Totals, step.Notice);
    }
}
