namespace DemoFl.Rounds;

/// <summary>The declarations of training rounds.</summary>
internal static class TrainingDeclarations
{
    public static readonly Declaration Averaging = new(Declarations.Training, Declarations.Training, Protection.Training)
    {
        Title = "Training by federated averaging",
        Server =
            "each round's summed update, example count, metrics, the numbers of parties with validation data and with each metric, and "
            + "rounded per-tensor magnitudes and overflows, or the numbers of clipped values and capped examples",
        Result = "the model",
        Caveat =
            "Updates have no disclosure control: a weight that only one row affects, as for an outlier, can reveal that row's value "
            + "and outcome. So can a rare category, unless a table's preparation at level strict has merged it.",
        HasVariants = true,
    };

    public static readonly Declaration Linear = new("training-lbfgs", Declarations.Training, Protection.Training)
    {
        Title = "Training a linear model by L-BFGS (its default)",
        Server = "each round's exact total loss and gradient, and so the count of every category by class",
        Result = "the coefficients",
        Caveat =
            "The gradient of a rare category reveals its rows' outcomes, unless the preparation at level strict has merged it. With "
            + "on-party-lost set to continue, a party that joins or drops out near convergence changes the sum by about its own gradient.",
    };

    public static readonly Declaration Groups = new("roll-call", Declarations.Training, Protection.Training)
    {
        Title = "Training with group-median",
        Server = "each group's summed update, example count and metrics",
        Result = "the model",
        Caveat = "A party is hidden only within its group.",
        HasFixedGroups = true,
    };

    public static readonly Declaration Private = new("private-training", Declarations.Training, Protection.Dp)
    {
        Title = "Training with an epsilon",
        Server = "noisy sums of clipped gradients, and the total number of rows",
        Result = "a differentially private model",
        Caveat = "Row counts are public: if a party misses a round, the difference is its row count.",
    };

    public static readonly Declaration PrivateTrainer = new("private-trainer", Declarations.Training, Protection.Dp)
    {
        Title = "Training your own model with an epsilon",
        Server = "noisy sums of clipped gradients and the total number of rows, or with unit owner only noisy sums of clipped updates",
        Result = "a differentially private model",
        Caveat = "Epsilon covers neither a trainer's running time nor its failures. Per record, the trainer itself samples and clips.",
        SamplesRows = true,
    };

    public static readonly Declaration Standardisation = new("training-standardize", Declarations.Training, Protection.WithoutLevel)
    {
        Title = "Standardisation without a schema",
        Server = "each column's exact mean and variance",
        Result = "the means and standard deviations",
        Caveat = "Two runs that differ by one row reveal that row.",
        Standardizes = true,
    };

    public static readonly Declaration[] All = [Averaging, Linear, Groups, Private, PrivateTrainer, Standardisation];
}
