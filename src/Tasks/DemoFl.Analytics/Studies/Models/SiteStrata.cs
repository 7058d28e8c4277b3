using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Groups within each site that have an intercept or a baseline hazard of their own, which never leaves the site.</summary>
/// <param name="Factors">The variables that divide a site further.</param>
internal sealed record SiteStrata(RowExpression[] Factors)
{
    public const string Unadjusted = "Not adjusted for site. If sites differ in outcome and exposure, add strata(site) to a formula.";

    /// <summary>One stratum for each site.</summary>
    public static readonly SiteStrata Sites = new([]);

    private static readonly Diagnostic Uninformative = StudyCodes.SiteAddsNothing.Of(
        "the outcome does not vary within this site's strata, so its rows add nothing to the estimates. The result still counts them, "
            + "and the analyst is not told which site this is."
    );

    /// <summary>The schema's column named site, of any type; null if it has none.</summary>
    public RowExpression? Centre { get; init; }

    /// <summary>The strata in words, such as "site and sex".</summary>
    public string Name => string.Join(" and ", Factors.Select(factor => factor.Name).Prepend("site"));

    /// <summary>One column for each combination of the factors' categories.</summary>
    /// <exception cref="StudyRefusal">They are too many for the linear test.</exception>
    public IEnumerable<RowExpression> Indicators()
    {
        double strata = Factors.Aggregate(1.0, (cells, factor) => cells * factor.Levels.Length);
        if (strata > DesignMatrix.MaxColumns)
        {
            throw new StudyRefusal(
                $"level strict allows {DesignMatrix.MaxColumns} strata at a site; ask in a plan that the owners approve"
            );
        }

        var byFactor = Factors.Select(DesignMatrix.IndicatorsOf);
        return byFactor.Aggregate((cells, next) => cells.SelectMany(_ => next, Both));

        static RowExpression Both(RowExpression cell, RowExpression category) => DesignMatrix.Product([cell, category]);
    }

    /// <summary>The variables whose values together name a stratum within a site.</summary>
    public IEnumerable<RowExpression> Keys => Factors.Append(Centre).OfType<RowExpression>();

    /// <summary>The refusal for a column that varies only between strata.</summary>
    public StudyRefusal RefusalOfConstant(string column) =>
        new(
            $"'{column}' is constant within each {Name} that informs the model, so no site has both groups to compare; "
                + "to compare between sites, as with external controls, use the task survival with hazard-ratio, "
                + "or a regression without strata"
        );

    public RowGroups Of(StudyRows rows)
    {
        double[][] keys = [.. Keys.Select(key => rows[key])];
        return rows.Prepared("strata", keys, () => RowGroups.By(rows.Count, keys));
    }

    /// <summary>
    /// Gives each stratum the intercept that fits best for these slopes, and centres the columns in it. The model's sums are then those of
    /// the profile likelihood. A stratum whose outcomes are all at a bound has an infinite intercept, and adds nothing.
    /// </summary>
    public GlmRows Profile(StudyRows rows, GlmRows model, double[] coefficients)
    {
        var strata = Of(rows);
        var offsets = new double[rows.Count];
        var weights = new double[rows.Count];
        var variances = new double[rows.Count];

        // A row that adds nothing still needs a predictor that its link allows.
        Array.Fill(offsets, model.Link is null ? 0 : -1);
        double[] predictor = model.PredictorAt(coefficients);
        foreach (int[] stratum in strata.Rows.Where(stratum => IsInformative(model.Family, model.Outcome, stratum)))
        {
            double[] Part(double[] values) => stratum.Length == values.Length ? values : ColumnMath.Gather(values, stratum);
            var own = new StratumIntercept(model.Family, Part(model.Outcome), Part(model.Weights!), Part(predictor)) { Link = model.Link };
            double intercept = own.Solve();
            own.WriteVariances(intercept, stratum, variances);
            foreach (int row in stratum)
            {
                offsets[row] = predictor[row] + intercept;
                weights[row] = model.Weights![row];
            }
        }

        // The offsets are the whole predictor, so the result is evaluated at coefficients of 0.
        return model with
        {
            Columns = strata.Centred(model.Columns, variances),
            Weights = weights,
            Offsets = offsets,
        };
    }

    /// <summary>Counts the strata, once enough sites and rows are known to inform the slopes.</summary>
    /// <param name="study">The question.</param>
    /// <param name="width">The number of slopes.</param>
    /// <param name="isInformative">Prepares the test of a stratum's rows.</param>
    /// <exception cref="StudyRefusal">Too few sites or rows do.</exception>
    public async Task<long> CountAsync(Study study, int width, Func<StudyRows, Func<int[], bool>> isInformative)
    {
        int needed = Math.Max(study.MinRows, DesignMatrix.RowsPerCoefficient * width);

        // In a plan, InformingSites asks for the owners' consent to fewer.
        int minSites = study.State.Question.IsApproved ? 1 : study.MinSites;
        var round = new StudyRound.Counts(3, IsExact: true, Count)
        {
            Redact = n => [n[0], n[1] >= minSites ? 1 : 0, n[2] >= needed ? 1 : 0],
            OwnFinding = rows => rows.Count == 0 || Of(rows).Rows.Any(isInformative(rows)) ? null : Uninformative,
        };
        return await study.Sums.AskAsync(round) switch
        {
            [_, 0, _] => throw new StudyRefusal(
                $"the outcome varies at fewer than {study.MinSites} sites (k-min), whose own numbers the answer would show; add "
                    + "sites or leave strata out"
            ),
            [_, _, 0] => throw new StudyRefusal("too few rows are in strata whose outcome varies; use fewer strata or terms"),
            var counts => (long)counts[0],
        };

        long[] Count(StudyRows rows)
        {
            int[][] all = Of(rows).Rows;
            int[][] informative = [.. all.Where(isInformative(rows))];
            int compared = informative.Sum(stratum => stratum.Length - 1);
            var used = informative.SelectMany(stratum => stratum).Select(row => rows.Used[row]);
            if (rows.Table.Persons?.CountIn(used, study.MinRows) is { } persons && persons < study.MinRows)
            {
                compared = Math.Min(compared, persons);
            }

            return [all.Length, Math.Sign(compared), compared];
        }
    }

    public static bool IsInformative(RegressionFamily family, double[] outcome, int[] stratum)
    {
        if (family == RegressionFamily.Gaussian)
        {
            return true;
        }

        bool hasEvent = Array.Exists(stratum, row => outcome[row] > 0);
        if (family == RegressionFamily.Poisson)
        {
            return hasEvent;
        }

        return hasEvent && Array.Exists(stratum, row => outcome[row] < 1);
    }
}
