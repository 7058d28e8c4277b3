namespace DemoFl.Market;

/// <summary>Checkpoint from which a sale's aggregator resumes after a restart.</summary>
/// <param name="Models">The current models, starting with the joint one.</param>
/// <param name="Before">The previous step's models, for momentum.</param>
/// <param name="Errors">Validation errors of the joint model so far.</param>
/// <param name="Others">Leave-one-out errors computed so far, by model index.</param>
internal sealed record SaleProgress(
    IReadOnlyList<SealedModel> Models,
    IReadOnlyList<SealedModel> Before,
    IReadOnlyList<ErrorAt> Errors,
    IReadOnlyDictionary<int, long> Others
)
{
    /// <summary>The trainers' encrypted means of the target and the features; null until they are computed.</summary>
    public SealedModel? Means { get; init; }

    /// <summary>All models at the best checkpoint so far; null before the first.</summary>
    public IReadOnlyList<SealedModel>? Best { get; init; }

    /// <summary>The model for sale, then its leave-one-out counterparts.</summary>
    internal IReadOnlyList<SealedModel> Sold => Best ?? Models;

    /// <summary>Number of completed steps.</summary>
    public int Steps => Models[0].Steps;

    /// <summary>The initial checkpoint.</summary>
    public static SaleProgress From(SealedModel start, int models)
    {
        var copies = Enumerable.Repeat(start, models);
        return new SaleProgress([.. copies], [.. copies], [], new Dictionary<int, long>());
    }
}

/// <summary>The mean squared error after some steps, in units of 1e-9.</summary>
internal readonly record struct ErrorAt(int Steps, long Error);
