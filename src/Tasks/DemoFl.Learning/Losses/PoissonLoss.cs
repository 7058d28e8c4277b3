namespace DemoFl.Learning;

/// <inheritdoc cref="LossKind.Poisson"/>
internal sealed class PoissonLoss : NumericLoss
{
    /// <summary>The curvature is about the mean count, so SGD needs lr * mean below 2. The maximum is usually a few means.</summary>
    private const double MostRateTimesMaximum = 5;

    /// <summary>A warning if the schema allows counts that are too large for the learning rate; otherwise null.</summary>
    public static Diagnostic? Warning(TableTask task, double learningRate)
    {
        bool canDiverge = task.Objective.Loss == LossKind.Poisson && task.Target.Maximum * learningRate > MostRateTimesMaximum;
        if (!canDiverge)
        {
            return null;
        }

        return TrainingCodes.PoissonRateHigh.Of(
            task.Target.Name,
            FormattableString.Invariant($"'{task.Target.Name}' has counts up to {task.Target.Maximum}, so loss poisson can diverge ")
                + FormattableString.Invariant($"at lr {learningRate}; set lr to about 0.1 divided by the mean count, ")
                + "or use model trees"
        );
    }

    public override bool Takes(float target) => target >= 0;

    // exp(o) - y o is the negative log-likelihood up to a constant, chosen here so that a perfect prediction has loss 0.
    protected override double Measure(double output, double target, out double slope)
    {
        var mean = Math.Exp(output);
        slope = mean - target;
        return slope - (target > 0 ? target * (output - Math.Log(target)) : 0);
    }

    protected override double Predict(double output) => Math.Exp(output);
}
