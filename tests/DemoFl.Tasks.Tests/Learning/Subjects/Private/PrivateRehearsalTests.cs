using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning.Tests.Subjects.Private;

[Slow]
public sealed class PrivateRehearsalTests
{
    /// <summary>With 2,000 rows, epsilon 3 still separates the classes and 0.01 does not. Without noise, accuracy is near 1.</summary>
    [Fact]
    public void Train_WithLessBudget_MakesAWorseModel()
    {
        var set = Learning.Datasets.Load("generated:train=2000,test=1000,size=4,classes=2,modes=1,shift=0");
        var model = Learning.Models.Parse("softmax", set.Train.Input, 2);

        // A model of pure noise can be accurate by chance, so take the worst of eleven runs. Without noise, all eleven are accurate.
        double worst = Enumerable.Range(0, 11).Min(_ => AccuracyOf((0.01, 3)));
        double[] accuracies = [AccuracyOf((3, 0)), AccuracyOf((3, 3)), worst];
        Assert.InRange(accuracies[0], 0.95, 1);
        Assert.InRange(accuracies[1], accuracies[0] - 0.1, 1);
        Assert.InRange(accuracies[2], 0, accuracies[1] - 0.05);

        double AccuracyOf((double Epsilon, int Leaders) run)
        {
            var terms = new NoiseTerms(
                (uint)(new PrivacyBudget(run.Epsilon, 1e-5).NoiseFor(20) * ClippedSum.MostChange),
                20,
                0.5,
                PrivacyUnit.Record
            );
            float[] trained = PrivateRehearsal.Train(model, PrivateTraining.Start(model, 1), [set.Train], terms, rate: 3, run.Leaders);
            return Evaluator.Evaluate(model, trained, set.Test, CancellationToken.None).Accuracy;
        }
    }
}
