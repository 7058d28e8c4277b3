namespace DemoFl.Learning.Tests.Training;

[Slow]
public sealed class PublicDataTests
{
    [DataFact("mnist")]
    public void Train_SoftmaxOnMnist_ClassifiesNineInTen()
    {
        var sets = DemoFl.Learning.Datasets.Load("mnist:" + DataFactAttribute.PathOf("mnist"));
        Assert.Equal((60_000, 10_000), (sets.Train.Count, sets.Test.Count));
        Assert.Equal(new InputShape(1, 28, 28), sets.Train.Input);

        Assert.InRange(AccuracyOf("softmax", sets.Train, sets.Test, new TrainingSettings(LearningRate: 0.1f)), 0.89, 0.94);
    }

    [Long]
    [DataFact("mnist")]
    public void Train_CnnOnSomeMnist_ClassifiesNineInTen()
    {
        var sets = DemoFl.Learning.Datasets.Load("mnist:" + DataFactAttribute.PathOf("mnist"));
        var train = sets.Train.Subset([.. Enumerable.Range(0, 3_000)]);
        var test = sets.Test.Subset([.. Enumerable.Range(0, 2_000)]);
        Assert.InRange(AccuracyOf("cnn", train, test, new TrainingSettings(Epochs: 1, BatchSize: 10)), 0.92, 1);
    }

    [DataFact("cifar10")]
    public void Load_Cifar10_HasAllRecords()
    {
        var sets = DemoFl.Learning.Datasets.Load("cifar10:" + DataFactAttribute.PathOf("cifar10"));
        Assert.Equal((10_000, 2_000), (sets.Train.Count, sets.Test.Count));
        Assert.All(Enumerable.Range(0, 10), label => Assert.Equal(200, sets.Test.Labels.ToArray().Count(other => other == label)));
    }

    [DataFact("tabular")]
    public void Train_SoftmaxOnBreastCancer_ClassifiesNineteenInTwenty()
    {
        var sets = DemoFl.Learning.Datasets.Load($"csv:{DataFactAttribute.PathOf("tabular")}/breast_cancer.csv");
        Assert.Equal((569, 2, 30), (sets.Train.Count + sets.Test.Count, sets.Train.Classes, sets.Train.Input.Length));
        Assert.InRange(AccuracyOf("softmax", sets.Train, sets.Test, new TrainingSettings(Epochs: 10)), 0.94, 1);
    }

    [DataFact("tabular")]
    public void Train_MlpOnDigits_ClassifiesNineInTen()
    {
        var sets = DemoFl.Learning.Datasets.Load($"csv:{DataFactAttribute.PathOf("tabular")}/digits.csv.gz");
        Assert.Equal((1_797, 10, 64), (sets.Train.Count + sets.Test.Count, sets.Train.Classes, sets.Train.Input.Length));
        Assert.InRange(AccuracyOf("mlp:64", sets.Train, sets.Test, new TrainingSettings(Epochs: 10)), 0.93, 1);
    }

    private static double AccuracyOf(string spec, Dataset train, Dataset test, TrainingSettings settings)
    {
        var model = DemoFl.Learning.Models.Parse(spec, train.Input, train.Classes);
        var parameters = model.Initialise(1);
        new LocalTrainer(model, train).Train(parameters, settings, 1, CancellationToken.None);
        return Evaluator.Evaluate(model, parameters, test, CancellationToken.None).Accuracy;
    }
}
