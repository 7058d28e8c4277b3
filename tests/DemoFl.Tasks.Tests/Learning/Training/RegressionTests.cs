namespace DemoFl.Learning.Tests.Training;

/// <summary>Regression models, trained on data with a known optimum.</summary>
public sealed class RegressionTests
{
    private static readonly InputShape Two = new(1, 1, 2);

    [Theory]
    [InlineData(LossKind.Squared)]
    [InlineData(LossKind.Absolute)]
    [InlineData(LossKind.Huber)]
    [InlineData(LossKind.Poisson)]
    internal void Train_LinearModel_FindsTheCoefficients(LossKind kind)
    {
        var data = Make(400, x => 0.75 - (0.5 * x[0]) + (0.25 * x[1]), kind == LossKind.Poisson);
        var model = DemoFl.Learning.Models.Build("softmax", Two, new Objective(1, kind));
        var parameters = model.Initialise(1);
        var trainer = new LocalTrainer(model, data);
        foreach (var rate in (float[])[0.1f, 0.01f, 0.001f])
            trainer.Train(parameters, new TrainingSettings(Epochs: 40, BatchSize: 8, LearningRate: rate), 1, CancellationToken.None);

        Assert.Equal("fc1.weight[1,2] fc1.bias[1]", string.Join(' ', model.Layout.Tensors));
        float[] expected = [-0.5f, 0.25f, 0.75f];
        for (var i = 0; i < expected.Length; i++)
            Assert.Equal(expected[i], parameters[i], 0.01f);
        var predictions = Evaluator.PredictOutputs(model, parameters, data, CancellationToken.None, threads: 2);
        for (var i = 0; i < data.Count; i++)
            Assert.Equal(data.TargetOf(i), predictions[i], 0.05f);
    }

    [Fact]
    public void Train_HiddenLayer_LearnsWhatNoLineIs()
    {
        var data = Make(500, x => Math.Abs(x[0]) + (x[0] * x[1]), isLog: false);
        var model = DemoFl.Learning.Models.Build("mlp:32", Two, new Objective(1, LossKind.Squared));
        var parameters = model.Initialise(1);
        var result = new LocalTrainer(model, data).Train(
            parameters,
            new TrainingSettings(Epochs: 100, BatchSize: 10),
            1,
            CancellationToken.None
        );
        var evaluation = Evaluator.Evaluate(model, parameters, data, CancellationToken.None);

        // The best linear fit explains none of the variance, 19 / 9.
        Assert.InRange(evaluation.Loss, 0, 0.02 * 19 / 9);
        Assert.Equal((500, 0, 0), (evaluation.Count, evaluation.Accuracy, result.Correct));
        Assert.Equal(evaluation, Evaluator.Evaluate(model, parameters, data, CancellationToken.None, threads: 4));

        var predictions = Evaluator.PredictOutputs(model, parameters, data, CancellationToken.None);
        Assert.Equal(evaluation.Loss, predictions.Index().Average(p => Math.Pow(p.Item - (double)data.TargetOf(p.Index), 2)), 1e-9);
    }

    // With one example the step is known, and is proportional to its class weight.
    [Fact]
    public void Train_ClassWeight_ScalesTheStep()
    {
        var data = new Dataset(Two, 2, [1, -2], [1]);
        float[] plain = Step(null);
        float[] weighted = Step([0.5f, 3]);
        for (var i = 0; i < plain.Length; i++)
            Assert.Equal(3 * plain[i], weighted[i], 1e-6f);
        Assert.Contains(plain, value => value != 0);

        float[] Step(float[]? weights)
        {
            var model = DemoFl.Learning.Models.Build(
                "softmax",
                Two,
                new Objective(2, ClassWeights: weights is null ? default : [.. weights])
            );
            var parameters = new float[model.Layout.Length];
            new LocalTrainer(model, data).Train(parameters, new TrainingSettings(), 1, CancellationToken.None);
            return parameters;
        }
    }

    [Fact]
    public void Train_TargetsOfAnotherKind_AreRefused()
    {
        var number = DemoFl.Learning.Models.Build("softmax", Two, new Objective(1, LossKind.Poisson));
        var classes = DemoFl.Learning.Models.Parse("softmax", Two, 2);
        var numbers = new Dataset(Two, [1, 2], [-1f]);
        var labels = new Dataset(Two, 1, [1, 2], [0]);
        Refused(() => new LocalTrainer(number, labels), "answers with a number, the data set asks for a class");
        Refused(() => new LocalTrainer(classes, numbers), "answers with a class, the data set asks for a number");
        Refused(() => new LocalTrainer(number, numbers), "targets that the loss Poisson does not take");
        Refused(() => Evaluator.Evaluate(number, new float[3], labels, CancellationToken.None), "asks for a class");
        Refused(() => Evaluator.Predict(number, new float[3], numbers, CancellationToken.None), "predicts a number");

        // Prediction needs no targets.
        Assert.Equal([1f], Evaluator.PredictOutputs(number, new float[3], labels, CancellationToken.None));
        Assert.Equal([0.5f, 0.5f], Evaluator.PredictOutputs(classes, new float[6], numbers, CancellationToken.None));

        static void Refused(Func<object> use, string why) =>
            Assert.Contains(why, Assert.Throws<ArgumentException>(use).Message, StringComparison.Ordinal);
    }

    private static Dataset Make(int count, Func<float[], double> answer, bool isLog)
    {
        var random = new SeededRandom(5);
        var features = new float[count * 2];
        var targets = new float[count];
        foreach (ref var feature in features.AsSpan())
            feature = (float)random.NextBetween(-2, 2);
        for (var i = 0; i < count; i++)
        {
            var exact = answer(features[(2 * i)..((2 * i) + 2)]);
            targets[i] = (float)(isLog ? Math.Exp(exact) : exact);
        }

        return new Dataset(Two, features, targets);
    }
}
