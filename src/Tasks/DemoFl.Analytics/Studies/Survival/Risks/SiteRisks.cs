namespace DemoFl.Analytics.Studies;

/// <summary>A site's rows under one setting.</summary>
/// <param name="Columns">The columns that the coefficients multiply.</param>
/// <param name="Hazards">Each row's hazard, relative to its baseline.</param>
internal sealed record SetCovariates(double[][] Columns, double[] Hazards);

/// <summary>A site's weighted sum of risks at one time.</summary>
/// <param name="Value">The sum.</param>
/// <param name="Gradient">Its derivatives by the coefficients.</param>
/// <param name="Influences">Each row's influence on it if the coefficients are fixed.</param>
internal sealed record RiskTotal(double Value, double[] Gradient, double[] Influences)
{
    public RiskTotal Less(RiskTotal other) =>
        new(Value - other.Value, Difference(Gradient, other.Gradient), Difference(Influences, other.Influences));

    private static double[] Difference(double[] values, double[] others)
    {
        double[] difference = [.. values];
        LikelihoodSums.AddTo(difference, -1, others);
        return difference;
    }
}

/// <summary>A fitted Cox model at one site.</summary>
/// <param name="Strata">The rows of each stratum, and its baseline.</param>
/// <param name="Weights">The case weights.</param>
/// <param name="Scores">The rows' score residuals, by column.</param>
/// <param name="Shift">The linear predictor that the baselines belong to.</param>
internal sealed record SiteRisks((int[] Rows, BaselineHazard Baseline)[] Strata, double[] Weights, double[][] Scores, double Shift)
{
    public double WeightBeyondFollowUp(double time) =>
        Strata.Where(stratum => !stratum.Baseline.Reaches(time)).Sum(stratum => stratum.Rows.Sum(row => Weights[row]));

    /// <summary>One total for each setting.</summary>
    public RiskTotal[] TotalsAt(double time, SetCovariates[] settings)
    {
        var atTime = Array.ConvertAll(Strata, stratum => new StratumAtTime(
            stratum.Rows,
            stratum.Baseline.At(time),
            stratum.Baseline.SlopesAt(time),
            stratum.Baseline.InfluencesAt(time)
        ));
        return Array.ConvertAll(settings, setting => TotalOf(setting, atTime));
    }

    private RiskTotal TotalOf(SetCovariates setting, StratumAtTime[] strata)
    {
        double total = 0;
        double[] gradient = new double[Scores.Length];
        double[] influences = new double[Weights.Length];
        double[] byPredictor = new double[Weights.Length];
        foreach (var (rows, baseline, slopes, onBaseline) in strata)
        {
            double byBaseline = 0;
            foreach (int row in rows)
            {
                double survival = Math.Exp(-baseline * setting.Hazards[row]);
                double derivative = Weights[row] * survival * setting.Hazards[row];
                influences[row] = Weights[row] * (1 - survival);
                byPredictor[row] = derivative * baseline;
                byBaseline += derivative;
                total += influences[row];
            }

            LikelihoodSums.AddTo(gradient, -byBaseline, slopes);
            for (int i = 0; i < rows.Length; i++)
            {
                influences[rows[i]] += byBaseline * onBaseline[i];
            }
        }

        LikelihoodSums.AddTo(gradient, 1, Array.ConvertAll(setting.Columns, column => ColumnMath.Dot(byPredictor, column)));
        return new RiskTotal(total, gradient, influences);
    }

    private sealed record StratumAtTime(int[] Rows, double Baseline, double[] Slopes, double[] Influences);
}
