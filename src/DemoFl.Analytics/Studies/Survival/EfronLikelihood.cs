namespace DemoFl.Analytics.Studies;

/// <summary>
/// One stratum's Cox partial likelihood with Efron's approximation for ties, and its score residuals (Therneau and Grambsch, Modeling
/// Survival Data, 3.3, 4.5 and 7.3). Linear in the rows, which are sorted by descending time.
/// </summary>
/// <param name="times">The times.</param>
/// <param name="events">1 for an event, 0 for censoring.</param>
/// <param name="weights">The case weights.</param>
/// <param name="predictor">The linear predictor, shifted so that its exponential is finite.</param>
/// <param name="columns">The covariates.</param>
internal sealed class EfronLikelihood(double[] times, double[] events, double[] weights, double[] predictor, double[][] columns)
{
    private readonly double[] _x = new double[columns.Length];
    private readonly double[] _mean = new double[columns.Length];

    /// <summary>Centring changes no result, and avoids cancellation in the information. A constant column becomes exactly 0.</summary>
    private readonly double[] _centres = Array.ConvertAll(columns, c => c is [] ? 0 : c[0] + c.Average(x => x - c[0]));

    /// <summary>Each row's weight times its relative hazard.</summary>
    public double[] Risks { get; } = [.. predictor.Select((value, row) => weights[row] * Math.Exp(value))];

    public LikelihoodSums Sums()
    {
        var sums = new LikelihoodSums(columns.Length);
        double[] hazards = Cumulate(
            (weight, risk) =>
            {
                sums.Deviance += 2 * weight * Math.Log(risk);
                sums.AddOuter(-weight, _mean);
                return (weight / risk, 0);
            }
        );
        for (int row = 0; row < times.Length; row++)
        {
            var (observed, expected) = (weights[row] * events[row], Risks[row] * hazards[row]);
            sums.Deviance -= 2 * observed * predictor[row];
            LikelihoodSums.AddTo(sums.Score, observed - expected, Load(row));
            sums.AddOuter(expected, _x);
        }

        return sums;
    }

    /// <summary>The outer products of the weighted score residuals, for the robust variance of Lin and Wei (1989).</summary>
    public LikelihoodSums Residuals()
    {
        var sums = new LikelihoodSums(columns.Length);
        double[] hazards = Cumulate((weight, risk) => (weight / risk, 0));
        double[][] weighted = [.. columns.Select((_, i) => Cumulate((weight, risk) => (weight / risk * _mean[i], 0)))];
        double[][] means = [.. columns.Select((_, i) => Cumulate((_, _) => (0, _mean[i])))];
        for (int row = 0; row < times.Length; row++)
        {
            double[] x = Load(row);
            for (int i = 0; i < x.Length; i++)
            {
                x[i] = (weights[row] * events[row] * (x[i] - means[i][row])) - (Risks[row] * ((x[i] * hazards[row]) - weighted[i][row]));
            }

            sums.AddOuter(1, x);
        }

        return sums;
    }

    /// <summary>
    /// Calls a function for every event, with the mean weight of its ties and its risk set's total; the set's mean covariates are in
    /// <see cref="_mean"/>. Returns for each row the sum of <c>AtRisk</c> over the risk sets that it is in, plus, if it has an event, the
    /// average of <c>Own</c> over its ties.
    /// </summary>
    private double[] Cumulate(Func<double, double, (double AtRisk, double Own)> visit)
    {
        var (result, steps) = (new double[times.Length], new double[times.Length]);
        var (risk, moment, tiedMoment) = (0.0, new double[columns.Length], new double[columns.Length]);
        foreach (var (first, end) in SurvivalOutcome.Ties(times))
        {
            var (tied, tiedWeight, tiedRisk, correction) = (0.0, 0.0, 0.0, 0.0);
            Array.Clear(tiedMoment);
            for (int row = first; row < end; row++)
            {
                risk += Risks[row];
                LikelihoodSums.AddTo(moment, Risks[row], Load(row));
                LikelihoodSums.AddTo(tiedMoment, events[row] * Risks[row], _x);
                (tied, tiedWeight, tiedRisk) = (
                    tied + events[row],
                    tiedWeight + (events[row] * weights[row]),
                    tiedRisk + (events[row] * Risks[row])
                );
            }

            for (int k = 0; k < tied; k++)
            {
                // Before the k-th of d tied events, each of their rows has left the risk set with probability k / d.
                double gone = k / tied,
                    remaining = risk - (gone * tiedRisk);
                for (int i = 0; i < _mean.Length; i++)
                {
                    _mean[i] = (moment[i] - (gone * tiedMoment[i])) / remaining;
                }

                var (atRisk, own) = visit(tiedWeight / tied, remaining);
                steps[end - 1] += atRisk;
                correction += (own / tied) - (gone * atRisk);
            }

            LikelihoodSums.AddTo(result.AsSpan(first), correction, events.AsSpan(first..end));
        }

        double earlier = 0;
        for (int row = times.Length - 1; row >= 0; row--)
        {
            result[row] += earlier += steps[row];
        }

        return result;
    }

    private double[] Load(int row)
    {
        for (int i = 0; i < _x.Length; i++)
        {
            _x[i] = columns[i][row] - _centres[i];
        }

        return _x;
    }
}
