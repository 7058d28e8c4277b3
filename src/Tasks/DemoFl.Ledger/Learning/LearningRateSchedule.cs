namespace DemoFl.Ledger;

/// <summary>The learning rate of each block. Only correctly rounded operations are used, so all processors get the same bits.</summary>
/// <param name="Name">The name in jobs and in a ledger's terms.</param>
internal sealed record LearningRateSchedule(string Name)
{
    /// <summary>Block t uses the learning rate divided by sqrt(t).</summary>
    public static readonly LearningRateSchedule Sqrt = new("sqrt");

    /// <summary>The paper's constant learning rate (Chen et al. 2018, equation 17).</summary>
    public static readonly LearningRateSchedule Constant = new("constant");

    /// <summary>
    /// An addition to the paper for its decaying <see cref="EpsilonSchedule"/>: the rate shrinks with the square of the block's epsilon.
    /// This weights each block by the inverse of its noise variance, so the total noise in the model stays bounded.
    /// </summary>
    public static readonly LearningRateSchedule EpsilonSquared = new("epsilon-squared");

    /// <summary>An addition to the paper: the <see cref="AdaptiveStep"/>, at the learning rate divided by 1 + (t / 50)^2.</summary>
    public static readonly LearningRateSchedule Adaptive = new("adaptive");

    public static readonly LearningRateSchedule[] All = [Sqrt, Constant, EpsilonSquared, Adaptive];

    /// <summary>The schedule of this name, or null.</summary>
    public static LearningRateSchedule? Parse(string name) => Array.Find(All, schedule => schedule.Name == name);

    /// <summary>The learning rate of a block, from 1.</summary>
    public double At(long block, double first)
    {
        if (this == EpsilonSquared)
        {
            double epsilonRatio = 2 / (block * (block + 1.0));
            return first * epsilonRatio * epsilonRatio;
        }

        if (this == Adaptive)
        {
            double progress = block / 50.0;
            return first / (1 + (progress * progress));
        }

        return this == Sqrt ? first / Math.Sqrt(block) : first;
    }
}
