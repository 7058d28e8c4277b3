namespace DemoFl.Learning.Tests.Losses;

/// <summary>Training at parties that lack some classes.</summary>
public sealed class OwnClassesTests : FolderTests
{
    [Fact]
    public void Train_WithoutAClass_LeavesItsWeightsAlone()
    {
        var model = DemoFl.Learning.Models.Parse("softmax", new InputShape(1, 1, 2), 3);
        var data = new Dataset(model.Input, 3, [1, -2, 0.5f, 1], [0, 2]);
        float[] start = model.Initialise(1);
        float[] trained = model.Initialise(1);
        var result = new LocalTrainer(model, data, RestrictedSoftmaxLoss.For(model, data)).Train(
            trained,
            new TrainingSettings(BatchSize: 2, LearningRate: 0.1f),
            1,
            CancellationToken.None
        );

        // Three rows of weights, and their biases.
        Assert.Equal([2, 3, 7], Enumerable.Range(0, start.Length).Where(i => start[i] == trained[i]));
        Assert.Equal(2 * Evaluator.Evaluate(model, start, data, CancellationToken.None).Loss, result.LossSum, 5);
    }

    [Fact]
    public void Load_TableWithOneClass_HasTheNumberThatTheJobsTableGivesIt()
    {
        var task = TableTask.Of(
            DemoFl.Learning.Datasets.Load($"csv:{Folder.Write("job.csv", "dose,age,sick\n1,40,no\n2,50,yes\n3,60,no\n4,70,yes\n")}").Train
        )!;
        var own = DemoFl
            .Learning.Datasets.Load(
                $"csv:{Folder.Write("own.csv", "sick,age,dose\nyes,41,1.5\nyes,51,2.5\n")},test=0",
                task,
                DatasetLimits.None
            )
            .Train;
        Assert.Equal((2, 2), (own.Count, own.Classes));
        Assert.Equal([1, 1], own.Labels.ToArray());
    }
}
