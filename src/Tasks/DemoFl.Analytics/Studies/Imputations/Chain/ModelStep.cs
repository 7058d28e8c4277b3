namespace DemoFl.Analytics.Studies;

/// <summary>One imputation's parameters of a model.</summary>
/// <param name="Drawn">Coefficients from the posterior, with which values are imputed.</param>
/// <param name="Mode">The estimate, at which the next sums are taken. A Newton step from a draw can overshoot if a cell is sparse.</param>
/// <param name="GroupVariance">The variance of the intercepts of groups.</param>
/// <param name="Dispersion">That of a count.</param>
internal sealed record ModelDraw(double[] Drawn, double[] Mode, double GroupVariance, Overdispersion Dispersion)
{
    /// <summary>The variance of fixed intercepts, which is wide enough to shrink none.</summary>
    public const double FlatVariance = 100;

    /// <summary>The stored numbers before the coefficients.</summary>
    private const int Figures = 3;

    public static ModelDraw FirstOf(ChainModel model)
    {
        var dispersion = new Overdispersion(Linear: 0, Quadratic: model.HasDispersion ? 1 : 0);
        return new(model.Start, model.Start, model.Groups == GroupEffects.Fixed ? FlatVariance : 1, dispersion);
    }

    public static int LengthOf(ChainModel model) => Figures + (HasMode(model) ? 2 * model.Width : model.Width);

    public static ModelDraw In(ReadOnlySpan<double> stored, int width)
    {
        var dispersion = new Overdispersion(stored[1], stored[2]);
        return new([.. stored.Slice(Figures, width)], [.. stored[^width..]], stored[0], dispersion);
    }

    public double[] ToStored(ChainModel model) =>
        [GroupVariance, Dispersion.Linear, Dispersion.Quadratic, .. Drawn, .. HasMode(model) ? Mode : []];

    /// <summary>The sums of a numeric column are quadratic, and can be taken at the draw, so its mode is not stored.</summary>
    private static bool HasMode(ChainModel model) => model.Column?.Scale is null;
}

/// <summary>The state of a model's estimates, in most imputations.</summary>
internal enum Progress
{
    Travelling,

    /// <summary>They have moved no further than chance explains.</summary>
    Calm,

    /// <summary>The same, but they leave residuals that are not normal.</summary>
    Rejected,
}

/// <summary>The outcome of a cycle for one model: all that the coordinator stores of its sums.</summary>
/// <param name="Model">The model.</param>
/// <param name="Stored">The three figures below, and then each imputation's <see cref="ModelDraw"/>.</param>
internal sealed record ModelStep(ChainModel Model, double[] Stored)
{
    private const int Figures = 3;

    /// <summary>The variance of the sites' intercepts with which a chain begins.</summary>
    private const double FirstSiteVariance = 0.25;

    /// <summary>The variance of the sites' intercepts in the next sums.</summary>
    public double SiteVariance => Stored[0];

    public Progress Progress => (Progress)Stored[1];

    /// <summary>
    /// About the number of cycles for which a chain remembers a state: 1 / (1 - r), where r is the largest correlation between successive
    /// estimates of a slope of the analysis model. It grows with the share of information that is missing.
    /// </summary>
    public double Memory => Stored[2];

    public static int LengthOf(ChainModel model, int imputations) => Figures + (imputations * ModelDraw.LengthOf(model));

    public static ModelStep FirstOf(ChainModel model, int imputations) =>
        Of(model, FirstSiteVariance, Progress.Travelling, memory: 1, Enumerable.Repeat(ModelDraw.FirstOf(model), imputations));

    public static ModelStep Of(ChainModel model, double siteVariance, Progress progress, double memory, IEnumerable<ModelDraw> draws) =>
        new(model, [siteVariance, (int)progress, memory, .. draws.SelectMany(draw => draw.ToStored(model))]);

    public ModelDraw DrawOf(int imputation)
    {
        int length = ModelDraw.LengthOf(Model);
        return ModelDraw.In(Stored.AsSpan(Figures + (imputation * length), length), Model.Width);
    }
}
