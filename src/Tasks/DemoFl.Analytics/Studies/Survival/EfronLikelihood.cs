using System.Numerics;
using System.Runtime.CompilerServices;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// One stratum's Cox partial likelihood with Efron's approximation for ties, and its score residuals (Therneau and Grambsch, Modeling
/// Survival Data, 3.3, 4.5 and 7.3). Linear in the rows, which are sorted by descending time. <see cref="EfronTie"/> has the notation.
/// </summary>
/// <param name="sets">The risk sets.</param>
/// <param name="weights">The case weights.</param>
/// <param name="predictor">The linear predictor, as <see cref="RisksOf"/> has shifted it.</param>
/// <param name="risks">The result of <see cref="RisksOf"/>.</param>
/// <param name="columns">The covariates.</param>
internal sealed class EfronLikelihood(RiskSets sets, double[] weights, double[] predictor, double[] risks, double[][] columns)
{
    /// <summary>The rows whose median is a column's centre.</summary>
    private const int CentreSample = 63;

    /// <summary>The event times whose means are held at once.</summary>
    private const int TimesInBatch = 8_192;

    /// <summary>Centring changes no result, and avoids cancellation in the information. A constant column becomes exactly 0.</summary>
    private readonly double[] _centres = Array.ConvertAll(columns, CentreOf);

    /// <summary>Each row's weight times its relative hazard. The predictor is first shifted in place, so that those are finite.</summary>
    public static double[] RisksOf(double[] predictor, double[] weights)
    {
        double largest = ColumnMath.Max(predictor);
        double[] risks = new double[predictor.Length];
        RowSegments.ForEach(predictor.Length, isParallel: true, (first, count) =>
        {
            var shifted = predictor.AsSpan(first, count);
            var own = risks.AsSpan(first, count);
            ColumnMath.Subtract(shifted, largest, shifted);
            ColumnMath.Exp(shifted, own);
            ColumnMath.Multiply(own, weights.AsSpan(first), own);
        });
        return risks;
    }

    /// <summary>The sums, with each event's terms multiplied by a function of its time, if one is given.</summary>
    public LikelihoodSums Sums(Func<double, double>? factorAt = null)
    {
        double[] eventWeights = factorAt is null ? weights : WeightsTimes(factorAt);
        var (ties, deviance) = EfronTie.AllOf(sets, risks, eventWeights);
        double[] hazards = HazardsOf(ties);
        var sums = new LikelihoodSums(columns.Length) { Deviance = deviance };
        var parts = RowSegments.Select(risks.Length, isParallel: true, (first, count) => RowSums(first, count, eventWeights, hazards));
        foreach (var part in parts)
        {
            LikelihoodSums.AddTo(sums.Values, 1, part.Values);
        }

        SubtractMeanProducts(sums, ties);
        return sums;
    }

    /// <summary>Passes each row's weighted score residual, for the robust variance of Lin and Wei (1989).</summary>
    public void Residuals(Action<int, double[]> take)
    {
        var (ties, _) = EfronTie.AllOf(sets, risks, weights);
        double[] hazards = HazardsOf(ties);
        double[][] residuals = [.. columns.Select((_, column) => ResidualsOf(column, ties, hazards))];
        double[] score = new double[columns.Length];
        for (int row = 0; row < risks.Length; row++)
        {
            for (int i = 0; i < score.Length; i++)
            {
                score[i] = residuals[i][row];
            }

            take(row, score);
        }
    }

    /// <summary>The hazard of a row whose risk is 1.</summary>
    public BaselineHazard Baseline()
    {
        var (ties, _) = EfronTie.AllOf(sets, risks, weights);
        return new BaselineHazard(sets, ties, weights, risks, [.. columns.Select((_, column) => MeanStepsOf(column))]);

        double[] MeanStepsOf(int column)
        {
            double[] u = new double[ties.Length];
            double[] v = new double[ties.Length];
            FillMeans(column, MomentsOf(column), ties, firstSet: 0, u, v);
            double[] slopes = new double[ties.Length];
            for (int set = 0; set < ties.Length; set++)
            {
                var tie = ties[set];
                double sum = (tie.QQ * u[set]) - (tie.QQF * v[set]) + (tie.Q * _centres[column]);
                slopes[set] = tie.Weight / tie.Risk * sum;
            }

            return slopes;
        }
    }

    private static double CentreOf(double[] column)
    {
        double[] sample = new double[Math.Min(column.Length, CentreSample)];
        for (int i = 0; i < sample.Length; i++)
        {
            sample[i] = column[(long)i * column.Length / sample.Length];
        }

        Array.Sort(sample);
        return sample is [] ? 0 : sample[sample.Length / 2];
    }

    /// <summary>The weights of the rows with an event, times a function of their time.</summary>
    private double[] WeightsTimes(Func<double, double> factorAt)
    {
        double[] products = new double[weights.Length];
        for (int set = 0; set < sets.Count; set++)
        {
            var (first, end) = sets.Joining(set);
            LikelihoodSums.AddTo(products.AsSpan(first), factorAt(sets.TimeOf(set)), weights.AsSpan(first..end));
        }

        return products;
    }

    /// <summary>Each row's cumulative baseline hazard.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double[] HazardsOf(EfronTie[] ties)
    {
        double[] steps = new double[ties.Length];
        double[] corrections = new double[ties.Length];
        for (int set = 0; set < ties.Length; set++)
        {
            double hazard = ties[set].Weight / ties[set].Risk;
            steps[set] = hazard * ties[set].Q;
            corrections[set] = hazard * ties[set].QF;
        }

        return sets.SumsAtRisk(steps, corrections);
    }

    /// <summary>Some rows' own terms: those of their observed and expected events.</summary>
    private LikelihoodSums RowSums(int first, int count, double[] eventWeights, double[] hazards)
    {
        var centred = columns.Select((values, i) => DesignColumn.Of(values).Less(_centres[i]));
        var products = new BlockProducts([.. centred], count);
        Span<double> scores = stackalloc double[products.Length];
        Span<double> expected = stackalloc double[products.Length];
        double deviance = 0;
        for (int row = first; row < first + count; row += products.Length)
        {
            int length = Math.Min(products.Length, first + count - row);
            ColumnMath.Multiply(sets.Events.AsSpan(row, length), eventWeights.AsSpan(row), scores);
            ColumnMath.Multiply(risks.AsSpan(row, length), hazards.AsSpan(row), expected);
            deviance -= 2 * ColumnMath.Dot(scores[..length], predictor.AsSpan(row));
            LikelihoodSums.AddTo(scores, -1, expected[..length]);
            products.Load(row, length);
            products.Add(expected[..length], scores[..length]);
        }

        var sums = products.ToSums();
        sums.Deviance = deviance;
        return sums;
    }

    /// <summary>
    /// Subtracts the outer products of all terms' mean covariates. Completing the square leaves two for each time, however many events it
    /// has: that of u - (QQF / QQ) v with the weight QQ, and that of v with the weight QQFF - QQF² / QQ.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void SubtractMeanProducts(LikelihoodSums sums, EfronTie[] ties)
    {
        int batch = Math.Min(ties.Length, TimesInBatch);
        double[][] u = BlockProducts.Matrix(columns.Length, batch);
        double[][] v = BlockProducts.Matrix(columns.Length, batch);
        var moments = new Moments?[columns.Length];
        double[] shifts = new double[batch];
        double[] weightsOfU = new double[batch];
        double[] weightsOfV = new double[batch];
        for (int first = 0; first < ties.Length; first += batch)
        {
            int count = Math.Min(batch, ties.Length - first);
            for (int i = 0; i < count; i++)
            {
                var tie = ties[first + i];
                shifts[i] = tie.QQF / tie.QQ;
                weightsOfU[i] = tie.Weight * tie.QQ;
                weightsOfV[i] = tie.Weight * (tie.QQFF - (tie.QQF * shifts[i]));
            }

            RowSegments.Share(columns.Length, isParallel: risks.Length > RowSegments.Length, column =>
            {
                FillMeans(column, moments[column] ??= MomentsOf(column), ties, first, u[column].AsSpan(0, count), v[column]);
                Span<double> shifted = stackalloc double[count];
                ColumnMath.Multiply(shifts.AsSpan(0, count), v[column], shifted);
                LikelihoodSums.AddTo(u[column], -1, shifted);
            });
            SubtractProducts(sums, u, weightsOfU.AsSpan(0, count));
            SubtractProducts(sums, v, weightsOfV.AsSpan(0, count));
        }
    }

    private static void SubtractProducts(LikelihoodSums sums, double[][] means, ReadOnlySpan<double> factors)
    {
        if (!factors.ContainsAnyExcept(0.0))
        {
            return;
        }

        var products = new BlockProducts(Array.ConvertAll(means, DesignColumn.Of), factors.Length);
        for (int first = 0; first < factors.Length; first += products.Length)
        {
            int count = Math.Min(products.Length, factors.Length - first);
            products.Load(first, count);
            products.Add(factors.Slice(first, count), []);
        }

        LikelihoodSums.AddTo(sums.Values, -1, products.ToSums().Values);
    }

    private Moments MomentsOf(int column)
    {
        if (sets.Membership is not { } membership)
        {
            return new Moments(underDelayedEntry: null);
        }

        double[] terms = new double[risks.Length];
        ColumnMath.Subtract(columns[column], _centres[column], terms);
        ColumnMath.Multiply(terms, risks, terms);
        return new Moments(membership.TotalsOfSets(terms));
    }

    /// <summary>Fills in one column's u and v for the next event times, which begin with the given set.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void FillMeans(int column, Moments moments, EfronTie[] ties, int firstSet, Span<double> u, Span<double> v)
    {
        double[] x = columns[column];
        double[] events = sets.Events;
        double centre = _centres[column];
        for (int i = 0; i < u.Length; i++)
        {
            var (row, end) = sets.Joining(firstSet + i);
            double ofJoining = 0;
            double ofEvents = 0;
            if (end - row >= Vector<double>.Count)
            {
                var all = Vector<double>.Zero;
                var tied = Vector<double>.Zero;
                for (; row <= end - Vector<double>.Count; row += Vector<double>.Count)
                {
                    var terms = new Vector<double>(risks, row) * (new Vector<double>(x, row) - new Vector<double>(centre));
                    all += terms;
                    tied += terms * new Vector<double>(events, row);
                }

                ofJoining = Vector.Sum(all);
                ofEvents = Vector.Sum(tied);
            }

            for (; row < end; row++)
            {
                double term = risks[row] * (x[row] - centre);
                ofJoining += term;
                ofEvents += term * events[row];
            }

            u[i] = moments.Next(firstSet + i, ofJoining) / ties[firstSet + i].Risk;
            v[i] = ofEvents / ties[firstSet + i].Risk;
        }
    }

    /// <summary>One column's part of each row's score residual.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private double[] ResidualsOf(int column, EfronTie[] ties, double[] hazards)
    {
        double[] u = new double[ties.Length];
        double[] v = new double[ties.Length];
        FillMeans(column, MomentsOf(column), ties, firstSet: 0, u, v);
        double[] steps = new double[ties.Length];
        double[] corrections = new double[ties.Length];
        for (int set = 0; set < ties.Length; set++)
        {
            var tie = ties[set];
            steps[set] = tie.Weight / tie.Risk * ((tie.QQ * u[set]) - (tie.QQF * v[set]));
            corrections[set] = tie.Weight / tie.Risk * ((tie.QQF * u[set]) - (tie.QQFF * v[set]));
        }

        // The hazard's steps times the mean covariates, which become the residuals: first less the expected part, then with the observed.
        double[] residuals = sets.SumsAtRisk(steps, corrections);
        double[] x = columns[column];
        for (int row = 0; row < residuals.Length; row++)
        {
            residuals[row] = risks[row] * (residuals[row] - ((x[row] - _centres[column]) * hazards[row]));
        }

        for (int set = 0; set < ties.Length; set++)
        {
            var (first, end) = sets.Joining(set);
            var tie = ties[set];
            double tiedEvents = ColumnMath.Sum(sets.Events.AsSpan(first..end));
            double mean = ((tie.Q * u[set]) - (tie.QF * v[set])) / tiedEvents;
            for (int row = first; row < end; row++)
            {
                residuals[row] += weights[row] * sets.Events[row] * (x[row] - _centres[column] - mean);
            }
        }

        return residuals;
    }

    /// <summary>One column's sums of risk times covariate over the risk sets, which are taken in their order.</summary>
    /// <param name="underDelayedEntry">All the sums; null if no row ever leaves, so that they are cumulative.</param>
    private sealed class Moments(double[]? underDelayedEntry)
    {
        private double _joined;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public double Next(int set, double ofJoining)
        {
            _joined += ofJoining;
            return underDelayedEntry?[set] ?? _joined;
        }
    }
}
