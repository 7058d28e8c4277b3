namespace DemoFl.Trees;

/// <summary>
/// The rules of boosting that differ between releases. A run's <see cref="Learning.TableMethod"/> selects them, and those of earlier
/// releases are in the folder Compatibility.
/// </summary>
internal sealed record BoostingRules
{
    public static readonly BoostingRules Current = new()
    {
        MaxGradientBits = 48,
        MaxOneHotCategories = 3,
        MinBaseShare = 1e-6,
        ScalesMinBaseByRows = true,
        ScalesMinGain = true,
        SplitsByPresence = true,
        DrawsEqualRowsApart = true,
        RefinesGrids = true,
        SumsTargetSquares = true,
        CountsMissingValues = true,
        KeepsThinRows = true,
        KeepsPrecision = true,
        WarnsOfData = true,
        Validation = progress => new TreeValidation(progress),
    };

    /// <summary>The most fractional bits of a gradient.</summary>
    public required int MaxGradientBits { get; init; }

    /// <summary>Up to this many categories, splits are one-versus-rest, as in XGBoost.</summary>
    public required int MaxOneHotCategories { get; init; }

    /// <summary>Keeps the base probability away from 0 and 1, so that its log-odds are finite.</summary>
    public required double MinBaseShare { get; init; }

    /// <summary>Whether the smallest base score of counts is divided by the number of rows.</summary>
    public required bool ScalesMinBaseByRows { get; init; }

    /// <summary>Whether the smallest gain of a split follows the target's scale under squared error.</summary>
    public required bool ScalesMinGain { get; init; }

    /// <summary>Whether a split may separate missing values from all others.</summary>
    public required bool SplitsByPresence { get; init; }

    /// <summary>Whether rows with equal values are sampled and held out independently.</summary>
    public required bool DrawsEqualRowsApart { get; init; }

    /// <summary>Whether further rounds divide the crowded cells of a column's grid.</summary>
    public required bool RefinesGrids { get; init; }

    /// <summary>Whether the binning rounds of a regression also sum the target's squares.</summary>
    public required bool SumsTargetSquares { get; init; }

    /// <summary>Whether a noisy histogram has a cell for missing values.</summary>
    public required bool CountsMissingValues { get; init; }

    /// <summary>Whether a noisy histogram keeps rows that are spread too thinly to be significant in one cell.</summary>
    public required bool KeepsThinRows { get; init; }

    /// <summary>Whether private trees bin values beyond float32, and subtract an origin before rounding them.</summary>
    public required bool KeepsPrecision { get; init; }

    /// <summary>Whether a run warns of the weaknesses that its bins and sums show.</summary>
    public required bool WarnsOfData { get; init; }

    /// <summary>Creates the measure of held-out rows.</summary>
    public required Func<TreeProgress, TreeValidation> Validation { get; init; }
}
