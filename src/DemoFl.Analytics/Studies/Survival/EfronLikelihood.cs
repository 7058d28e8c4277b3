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

    /// <summary>The time of the event that is being visited.</summary>
    private double _time;

    /// <summary>Centring changes no result, and avoids cancellation in the information. A constant column becomes exactly 0.</summary>
    private readonly double[] _centres = Array.ConvertAll(columns, c => c is [] ? 0 : c[0] + c.Average(x => x - c[0]));

    /// <summary>The times after which rows are at risk; null if all are from the start.</summary>
    public double[]? Starts { get; init; }

    /// <summary>Each row's weight times its relative hazard.</summary>
    private double[] Risks { get; } = [.. predictor.Select((value, row) => weights[row] * Math.Exp(value))];

    /// <summary>The sums, with each event's terms multiplied by a function of its time, if one is given.</summary>
    public LikelihoodSums Sums(Func<double, double>? factorAt = null)
    {
        var sums = new LikelihoodSums(columns.Length);
        double[] hazards = Cumulate(
            (weight, risk) =>
            {
                weight *= factorAt?.Invoke(_time) ?? 1;
                sums.Deviance += 2 * weight * Math.Log(risk);
                sums.AddOuter(-weight, _mean);
                return (weight / risk, 0);
            }
        );
        for (int row = 0; row < times.Length; row++)
        {
            double observed = events[row] == 0 ? 0 : weights[row] * (factorAt?.Invoke(times[row]) ?? 1);
            double expected = Risks[row] * hazards[row];
            sums.Deviance -= 2 * observed * predictor[row];
            LikelihoodSums.AddTo(sums.Score, observed - expected, Load(row));
            sums.AddOuter(expected, _x);
        }

        return sums;
    }

    /// <summary>Passes each row's weighted score residual, for the robust variance of Lin and Wei (1989).</summary>
    public void Residuals(Action<int, double[]> take)
    {
        double[] hazards = Cumulate((weight, risk) => (weight / risk, 0));
        double[][] weighted = [.. columns.Select((_, i) => Cumulate((weight, risk) => (weight / risk * _mean[i], 0)))];
        double[][] means = [.. columns.Select((_, i) => Cumulate((_, _) => (0, _mean[i])))];
        for (int row = 0; row < times.Length; row++)
        {
            double[] x = Load(row);
            for (int i = 0; i < x.Length; i++)
            {
                double observed = weights[row] * events[row] * (x[i] - means[i][row]);
                double expected = Risks[row] * ((x[i] * hazards[row]) - weighted[i][row]);
                x[i] = observed - expected;
            }

            take(row, x);
        }
    }

    /// <summary>
    /// Calls a function for every event, with the mean weight of its ties and its risk set's total; the set's mean covariates are in
    /// <see cref="_mean"/>. Returns for each row the sum of <c>AtRisk</c> over the risk sets that it is in, plus, if it has an event, the
    /// average of <c>Own</c> over its ties.
    /// </summary>
    private double[] Cumulate(Func<double, double, (double AtRisk, double Own)> visit)
    {
        double[] result = new double[times.Length];
        double[] steps = new double[times.Length];
        double risk = 0;
        double[] moment = new double[columns.Length];
        double[] tiedMoment = new double[columns.Length];
        var leaving = new Queue<int>(Starts is null ? [] : Enumerable.Range(0, times.Length).OrderByDescending(row => Starts[row]));
        var entries = new List<(int Row, int First)>();
        foreach (var (first, end) in SurvivalOutcome.Ties(times))
        {
            // Going back in time, a row leaves the risk set at its start.
            _time = times[first];
            while (leaving.TryPeek(out int late) && Starts![late] >= _time)
            {
                leaving.Dequeue();
                entries.Add((late, first));
                risk -= Risks[late];
                LikelihoodSums.AddTo(moment, -Risks[late], Load(late));
            }

            double tied = 0;
            double tiedWeight = 0;
            double tiedRisk = 0;
            Array.Clear(tiedMoment);
            for (int row = first; row < end; row++)
            {
                risk += Risks[row];
                LikelihoodSums.AddTo(moment, Risks[row], Load(row));
                LikelihoodSums.AddTo(tiedMoment, events[row] * Risks[row], _x);
                tied += events[row];
                tiedWeight += events[row] * weights[row];
                tiedRisk += events[row] * Risks[row];
            }

            double correction = 0;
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

        AddTimeAtRisk(result, steps, entries);
        return result;
    }

    /// <summary>Adds to each row the steps up to its time, less those before a late entry. The steps become cumulative.</summary>
    private static void AddTimeAtRisk(double[] result, double[] steps, List<(int Row, int First)> entries)
    {
        double cumulative = 0;
        for (int row = steps.Length - 1; row >= 0; row--)
        {
            cumulative += steps[row];
            steps[row] = cumulative;
            result[row] += cumulative;
        }

        foreach (var (row, first) in entries)
        {
            result[row] -= steps[first];
        }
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
