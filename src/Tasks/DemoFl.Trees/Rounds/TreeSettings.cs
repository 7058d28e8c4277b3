using System.Text.Json.Serialization;

namespace DemoFl.Trees;

/// <summary>Hyperparameters of boosted trees. Names follow XGBoost where the meaning is the same.</summary>
internal sealed record TreeSettings
{
    /// <summary>Largest supported depth.</summary>
    public const int MaxDepth = 12;

    /// <summary>Largest supported number of bins per feature.</summary>
    public const int MaxBins = 256;

    /// <summary>Boosting rounds; each adds one tree, or one per class. Not sent to parties, because a resumed run may raise it.</summary>
    [JsonIgnore]
    public int Rounds { get; init; } = 100;

    /// <summary>Levels of splits, 1 to <see cref="MaxDepth"/>.</summary>
    public int Depth { get; init; } = 6;

    /// <summary>Shrinkage of leaf weights (eta).</summary>
    public double LearningRate { get; init; } = 0.1;

    /// <summary>L2 penalty on leaf weights.</summary>
    public double Lambda { get; init; } = 1;

    /// <summary>L1 penalty on leaf weights.</summary>
    public double Alpha { get; init; }

    /// <summary>Minimum loss reduction of a split.</summary>
    public double Gamma { get; init; }

    /// <summary>Minimum Hessian sum of a leaf.</summary>
    public double MinChildWeight { get; init; } = 1;

    /// <summary>Fraction of rows sampled per tree (subsample).</summary>
    public double RowShare { get; init; } = 1;

    /// <summary>Fraction of features sampled per tree (colsample_bytree).</summary>
    public double ColumnShare { get; init; } = 1;

    /// <summary>Maximum bins per numeric feature, including the missing bin: 3 to <see cref="MaxBins"/>, so an index fits a byte.</summary>
    public int Bins { get; init; } = MaxBins;

    /// <summary>Minimum rows per leaf (m), over all parties.</summary>
    public int MinRows { get; init; } = 10;

    /// <summary>Fraction of rows held out to evaluate the model after each boosting round.</summary>
    public double HeldOut { get; init; } = 0.1;

    /// <summary>Early stopping after this many rounds without improvement; 0 disables it.</summary>
    public int Patience { get; init; }

    /// <summary>Seed for row and column sampling.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The <see cref="Trees.RowWeights.Text"/> of the weights; null for none, which the stored form leaves out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RowWeights { get; init; }

    internal bool HasRowWeights => RowWeights is not null;

    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    internal TreeSettings Validated()
    {
        bool hasValidSize = Depth is > 0 and <= MaxDepth && Bins is > 2 and <= MaxBins && MinRows > 0;
        bool hasValidShares = HeldOut is >= 0 and < 1 && RowShare > 0 && ColumnShare > 0;
        return hasValidSize && hasValidShares ? this : throw new ArgumentException("A tree setting is out of range.");
    }
}

/// <summary>JSON serialisation of the settings.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(TreeSettings))]
internal sealed partial class TreeSettingsJson : JsonSerializerContext;
