using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A standardised column of the chain's models.</summary>
/// <param name="Values">A number, or an indicator.</param>
/// <param name="IsAveraged">Whether each row has the mean of its unit instead of its own value.</param>
internal sealed record ChainFeature(RowExpression Values, bool IsAveraged)
{
    public double Mean { get; init; }

    public double Deviation { get; init; } = 1;

    public double Standardised(double value) => (value - Mean) / Deviation;
}

/// <summary>The intercepts that a model has for groups within a site.</summary>
internal enum GroupEffects
{
    None,

    /// <summary>Normal, with a variance that is estimated.</summary>
    Random,

    /// <summary>Each as its own rows have it.</summary>
    Fixed,
}

/// <summary>
/// A factor of the joint distribution: the model of one incomplete column, or of the outcome. Its coefficients are each equation's
/// intercept and slopes, and then the rise of the score in each segment of its <see cref="Scale"/>.
/// </summary>
/// <param name="Name">The variable that it models.</param>
/// <param name="Features">Its predictors.</param>
/// <param name="AtSite">Binds it to a site's rows.</param>
internal sealed record ChainModel(string Name, ChainFeature[] Features, Func<ChainModel, ChainRows, SiteModel> AtSite)
{
    /// <summary>The precision of a weak normal prior on an indicator's coefficient, which keeps it finite if a cell is empty.</summary>
    private const double PriorOfIndicator = 0.1;

    /// <summary>That of all others. It only decides between columns that determine each other, and shrinks no cubic term.</summary>
    private const double FaintPrior = 1e-5;

    /// <summary>Null for the outcome.</summary>
    public IncompleteColumn? Column { get; init; }

    /// <summary>The scale of a normal score; null for other models.</summary>
    public NumberScale? Scale { get; init; }

    /// <summary>The outcome of a linear analysis model, whose <see cref="NormalResiduals"/> are tested; null for other models.</summary>
    public ChainFeature? Response { get; init; }

    /// <summary>One, or else the categories after the reference.</summary>
    public int Equations { get; init; } = 1;

    /// <summary>The intercept with which a chain begins.</summary>
    public double FirstIntercept { get; init; }

    public GroupEffects Groups { get; init; }

    /// <summary>Whether it is a model of counts, whose overdispersion is estimated.</summary>
    public bool HasDispersion { get; init; }

    /// <summary>The coefficients of one equation.</summary>
    public int Stride => 1 + Features.Length;

    public int Segments => Scale?.Segments ?? 0;

    public int Width => (Equations * Stride) + Segments;

    /// <summary>The coefficients with which a chain begins.</summary>
    public double[] Start
    {
        get
        {
            double[] start = new double[Width];
            start[0] = FirstIntercept;
            start.AsSpan(Width - Segments).Fill(NumberScale.UsualRise);
            return start;
        }
    }

    /// <summary>The precision of each coefficient's normal prior, whose mean is 0.</summary>
    public double[] Priors
    {
        get
        {
            double[] ofEquation = [FaintPrior, .. Features.Select(PriorOf)];
            var ofEquations = Enumerable.Repeat(ofEquation, Equations).SelectMany(priors => priors);
            return [.. ofEquations, .. Enumerable.Repeat(FaintPrior, Segments)];
        }
    }

    /// <summary>Beside an interaction with a number, an indicator's coefficient is the effect at 0, perhaps far from any row.</summary>
    private double PriorOf(ChainFeature feature)
    {
        var related = Features.Where(other => other.Values.Fields.Overlaps(feature.Values.Fields));
        bool isContrast = Scale is null && related.All(other => other.Values.IsIndicator);
        return isContrast ? PriorOfIndicator / (feature.Deviation * feature.Deviation) : FaintPrior;
    }
}
