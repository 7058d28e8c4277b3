using System.Collections.Immutable;

namespace DemoFl.Learning.Tests.Losses;

public sealed class LossTests
{
    // Values from PyTorch's MSELoss, L1Loss and HuberLoss; for Poisson, half the deviance, y log(y / mu) - y + mu.
    [Theory]
    [InlineData(LossKind.Squared, 1.5, -0.5, 4, 4, 1.5)]
    [InlineData(LossKind.Absolute, 1.5, -0.5, 2, 1, 1.5)]
    [InlineData(LossKind.Absolute, -2, 3, 5, -1, -2)]
    [InlineData(LossKind.Absolute, 3, 3, 0, 0, 3)]
    [InlineData(LossKind.Huber, 1.5, -0.5, 1.5, 1, 1.5)]
    [InlineData(LossKind.Huber, -2, 3, 4.5, -1, -2)]
    [InlineData(LossKind.Huber, 0.5, 0.25, 0.03125, 0.25, 0.5)]
    [InlineData(LossKind.Poisson, 0, 0, 1, 1, 1)]
    [InlineData(LossKind.Poisson, 0, 1, 0, 0, 1)]
    [InlineData(LossKind.Poisson, 0, 4, 2.5451774444795623, -3, 1)]
    internal void Measure_OfANumber_IsAsDefined(LossKind kind, float output, float target, double expected, float slope, float prediction)
    {
        var loss = Loss.For(new Objective(1, kind));
        float[] gradient = [float.NaN],
            answer = [float.NaN];
        Assert.Equal(expected, loss.Measure([output], target), 12);
        Assert.Equal(expected, loss.Measure([output], target, 0.25f, gradient), 12);
        Assert.Equal(0.25f * slope, gradient[0], 6);
        loss.Predict([output], answer);
        Assert.Equal(prediction, answer[0]);
    }

    [Theory]
    [InlineData(LossKind.Softmax)]
    [InlineData(LossKind.Squared)]
    [InlineData(LossKind.Absolute)]
    [InlineData(LossKind.Huber)]
    [InlineData(LossKind.Poisson)]
    internal void Measure_AnyLoss_HasTheGradientOfFiniteDifferences(LossKind kind)
    {
        const float Step = 1f / 1024;
        var random = new SeededRandom(3);
        var outputs = new float[kind == LossKind.Softmax ? 3 : 1];
        var loss = Loss.For(new Objective(outputs.Length, kind, kind == LossKind.Softmax ? [0.5f, 3, 1] : default));
        var gradient = new float[outputs.Length];
        for (var trial = 0; trial < 100; trial++)
        {
            // Multiples of the step, offset by half a step from the points where the loss is not differentiable.
            foreach (ref var output in outputs.AsSpan())
                output = (random.NextBelow(4096) - 2048) * Step;
            var target = kind == LossKind.Softmax ? random.NextBelow(3) : (random.NextBelow(2048) + 0.5f) * Step * 3;
            var here = loss.Measure(outputs, target, 1, gradient);
            Assert.Equal(here, loss.Measure(outputs, target));
            Assert.True(here >= 0);
            for (var i = 0; i < outputs.Length; i++)
            {
                var output = outputs[i];
                outputs[i] = output + (Step / 4);
                var above = loss.Measure(outputs, target);
                outputs[i] = output - (Step / 4);
                var below = loss.Measure(outputs, target);
                outputs[i] = output;
                Assert.Equal((above - below) / (Step / 2), gradient[i], 1e-3);
            }
        }
    }

    [Fact]
    public void Measure_ClassWeights_MultiplyLossAndGradientOfTheirClass()
    {
        var plain = Loss.For(new Objective(3));
        var weighted = Loss.For(new Objective(3, ClassWeights: [0, 1, 2.5f]));
        float[] outputs = [0.5f, -1, 2],
            gradient = new float[3],
            weightedGradient = new float[3];
        for (var label = 0; label < 3; label++)
        {
            var weight = new[] { 0, 1, 2.5f }[label];
            Assert.Equal(plain.Measure(outputs, label) * weight, weighted.Measure(outputs, label));
            Assert.Equal(plain.Measure(outputs, label, 0.5f, gradient) * weight, weighted.Measure(outputs, label, 0.5f, weightedGradient));
            for (var i = 0; i < 3; i++)
                Assert.Equal(gradient[i] * weight, weightedGradient[i], 1e-6f);
        }
    }

    [Fact]
    public void Build_ObjectiveThatNoModelHas_IsRefused()
    {
        Objective[] wrong =
        [
            new(1),
            new(0, LossKind.Squared),
            new(2, LossKind.Huber),
            new(Dataset.MaxClasses + 1),
            new(2, (LossKind)99),
            new(2, ClassWeights: [1]),
            new(2, ClassWeights: [1, -1]),
            new(2, ClassWeights: [1, float.NaN]),
            new(1, LossKind.Squared, [1]),
        ];
        foreach (var objective in wrong)
            Assert.Throws<ArgumentException>(() => DemoFl.Learning.Models.Build("softmax", new InputShape(1, 1, 3), objective));
    }

    [Fact]
    public void Equals_Objectives_ComparesWeightsOneByOne()
    {
        var objective = new Objective(2, ClassWeights: [1, 2]);
        Assert.Equal(objective, new Objective(2, ClassWeights: [1, 2]));
        Assert.Equal(objective.GetHashCode(), new Objective(2, ClassWeights: [1, 2]).GetHashCode());
        Assert.NotEqual(objective, new Objective(2, ClassWeights: [1, 3]));
        Assert.Equal(new Objective(2), new Objective(2, ClassWeights: ImmutableArray<float>.Empty));
    }
}
