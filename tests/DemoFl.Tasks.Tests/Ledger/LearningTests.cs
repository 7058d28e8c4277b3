using DemoFl.Learning;

namespace DemoFl.Ledger.Tests;

/// <summary>Gradients and model export of a ledger.</summary>
public sealed class LearningTests
{
    /// <summary>The noise is calibrated to this sensitivity; a larger one would void the epsilon guarantee.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void GradientOn_OneExampleReplaced_SensitivityIsAtMostTwiceTheClip(int classes)
    {
        using var made = new SyntheticLedger();
        var terms = made.Terms with { Classes = classes, Clip = 0.7 };
        var random = new Random(5);
        var model = new DenseNetwork(terms, [.. Enumerable.Range(0, terms.Length).Select(_ => random.NextInt64(-1L << 33, 1L << 33))]);
        float[] features = [.. Enumerable.Range(0, 30).Select(_ => 20 * (random.NextSingle() - 0.5f))];
        int[] labels = [.. Enumerable.Range(0, 10).Select(_ => random.Next(classes))];
        double[] all = model.GradientOn(new Dataset(new InputShape(1, 1, 3), classes, features, labels));
        double furthest = 0;
        for (int i = 0; i < 10; i++)
        {
            float[] others = [.. features];
            int[] otherLabels = [.. labels];
            others[3 * i] = -9 * Math.Sign(features[3 * i]);
            others[(3 * i) + 1] = 9;
            otherLabels[i] = (labels[i] + 1) % classes;
            double[] moved = model.GradientOn(new Dataset(new InputShape(1, 1, 3), classes, others, otherLabels));
            furthest = Math.Max(furthest, Math.Sqrt(all.Zip(moved, (a, b) => (a - b) * (a - b)).Sum()));
        }

        Assert.InRange(furthest, 0.7, 1.4 + 1e-9);
    }

    [Fact]
    public async Task ToTensors_TwoClasses_AnswersTheSame()
    {
        using var made = new SyntheticLedger();
        var model = (await made.WriteAsync(20)).State.Network;
        var examples = SyntheticLedger.ExamplesOf(7, 200);
        float[] softmax = model.ToTensors();
        int wrong = 0;
        for (int i = 0; i < examples.Count; i++)
        {
            var x = examples.FeaturesOf(i);
            float margin = softmax[7] - softmax[6];
            for (int c = 0; c < 3; c++)
            {
                margin += (softmax[3 + c] - softmax[c]) * x[c];
            }

            wrong += (margin > 0 ? 1 : 0) == examples.LabelOf(i) ? 0 : 1;
        }

        Assert.Equal(wrong / 200.0, model.ErrorOn(examples), 9);
    }
}
