using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>
/// Link functions between margins and predictions. Binary classification has one margin, the log-odds of the second class; multiclass has
/// one per class.
/// </summary>
internal static class TreeLoss
{
    /// <summary>The reason why trees do not support an objective; null if they do.</summary>
    public static string? Objection(Objective objective) =>
        objective.Loss is LossKind.Softmax or LossKind.Squared or LossKind.Poisson
            ? null
            : $"regression trees support the loss squared or poisson, not {objective.Loss.ToString().ToLowerInvariant()}";

    /// <summary>Number of margins per row.</summary>
    public static int OutputsOf(Objective objective) => objective.Outputs == 2 ? 1 : objective.Outputs;

    /// <summary>Converts the base score to the initial margin.</summary>
    /// <param name="objective">The learning objective.</param>
    /// <param name="start">Base score: the probability of the second class, or the expected target.</param>
    public static float BaseMargin(Objective objective, float start) =>
        objective switch
        {
            { Outputs: 2 } => -MathF.Log((1 / start) - 1),
            { Loss: LossKind.Poisson } => MathF.Log(start),
            _ => start,
        };

    /// <summary>Converts margins to class probabilities, or to the regression value.</summary>
    public static float[] Predict(Objective objective, ReadOnlySpan<float> margins)
    {
        if (objective.Outputs == 2)
        {
            // One minus a probability near 1 would lose the digits of a rare first class.
            double first = 1 / (1 + Exponential.Of(margins[0]));
            double second = 1 / (1 + Exponential.Of(-margins[0]));
            return [(float)first, (float)second];
        }

        if (objective.IsRegression)
        {
            return [objective.Loss == LossKind.Poisson ? (float)Exponential.Of(margins[0]) : margins[0]];
        }

        double largest = margins[0],
            sum = 0;
        foreach (float margin in margins)
        {
            largest = Math.Max(largest, margin);
        }

        float[] probabilities = new float[margins.Length];
        foreach (float margin in margins)
        {
            sum += Exponential.Of(margin - largest);
        }

        for (int i = 0; i < probabilities.Length; i++)
        {
            probabilities[i] = (float)(Exponential.Of(margins[i] - largest) / sum);
        }

        return probabilities;
    }
}
