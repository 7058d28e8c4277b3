using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A logistic or Poisson model with a random intercept. Each site integrates its groups' intercepts out by adaptive Gauss-Hermite
/// quadrature (Liu and Pierce, Biometrika 81, 1994). Their standard deviation is the coefficient of a standard normal column, and the
/// information follows Louis (JRSS B 44, 1982).
/// </summary>
/// <param name="pooled">The source of sums.</param>
/// <param name="start">The coefficients without the random intercept.</param>
/// <param name="rowsOf">A site's rows and their groups.</param>
internal sealed class QuadratureFit(PooledSums pooled, double[] start, Func<StudyRows, (GlmRows Model, RowGroups Groups)> rowsOf)
{
    private const int Points = 25;
    private const int MaxSteps = 40;

    /// <summary>The share of the standard deviation that one step may remove.</summary>
    private const double MaxFall = 0.75;

    /// <summary>The rule for a standard normal density, from the eigenvectors of its Jacobi matrix (Golub and Welsch, 1969).</summary>
    private static readonly Lazy<(double Node, double Weight)[]> Rule = new(() =>
    {
        var evd = CreateMatrix.Dense(Points, Points, JacobiEntry).Evd(Symmetricity.Symmetric);
        var nodes = evd.EigenValues.Select(value => value.Real);
        var weights = evd.EigenVectors.Row(0).Select(component => Math.Pow(component, 2));
        return [.. nodes.Zip(weights)];

        static double JacobiEntry(int i, int j)
        {
            bool isBesideDiagonal = Math.Abs(i - j) == 1;
            return isBesideDiagonal ? Math.Sqrt(Math.Max(i, j)) : 0;
        }
    });

    /// <exception cref="StudyRefusal">The fit does not converge.</exception>
    public async Task<MixedEstimate> RunAsync()
    {
        double[] point = [.. start, 1];
        double[]? accepted = null;
        double deviance = double.PositiveInfinity;
        for (int step = 0; step < MaxSteps; step++)
        {
            double[] at = point;
            var sums = new LikelihoodSums(
                at.Length,
                await pooled.SumAsync(LikelihoodSums.LengthOf(at.Length), rows => SumsOf(rows, at).Values)
            );

            // The quadrature's error makes the deviance and its derivatives disagree slightly.
            if (accepted is not null && !(sums.Deviance <= deviance + (1e-6 * Math.Abs(deviance))))
            {
                point = [.. point.Zip(accepted, (a, b) => (a + b) / 2)];
                continue;
            }

            var (factor, isDamped) = Damped(sums.Information);
            double[] score = [.. sums.Score],
                change = factor.Solve(score);

            // The likelihood is far from quadratic in the standard deviation, so a step raises that by at most 1. It never reaches 0,
            // where the score vanishes by symmetry and Newton's method would stay.
            double excess = Math.Max(1, Math.Max(change[^1], -change[^1] / (MaxFall * point[^1])));
            accepted = point;
            deviance = sums.Deviance;
            point = [.. point.Zip(change, (a, b) => a + (b / excess))];
            if (!isDamped && score.Zip(change, (a, b) => a * b).Sum() < 1e-11)
            {
                double[][] covariance = Array.ConvertAll(factor.Inverse()[..^1], row => row[..^1]);
                return new MixedEstimate(point[..^1], covariance, point[^1] < 1e-4 ? 0 : point[^1], null, deviance);
            }
        }

        throw new StudyRefusal($"the fit did not converge in {MaxSteps} rounds; the outcome may not vary within groups");
    }

    /// <summary>Away from the maximum, the information can be indefinite. Marquardt's damping then keeps the step uphill.</summary>
    private static (CholeskyFactor Factor, bool IsDamped) Damped(double[][] information)
    {
        for (double damping = 0; damping < 1e9; damping = Math.Max(0.01, 4 * damping))
        {
            double[][] damped = Array.ConvertAll(information, row => row.ToArray());
            for (int i = 0; i < damped.Length; i++)
            {
                damped[i][i] += damping * Math.Abs(damped[i][i]);
            }

            var factor = new CholeskyFactor(damped);
            if (factor.Dependent is [])
            {
                return (factor, damping > 0);
            }
        }

        throw new StudyRefusal("the random intercept's variance cannot be estimated; leave it out");
    }

    /// <summary>The mode of a group's standardised intercept given its rows, and the curvature there.</summary>
    private static (double Mode, double Curvature) ModeOf(GlmRows model, double[] predictor, int[] group, double deviation)
    {
        double mode = 0;
        double curvature = 1;
        double low = double.NegativeInfinity;
        double high = double.PositiveInfinity;
        for (int step = 0; step < 200; step++)
        {
            double slope = -mode;
            curvature = 1;
            foreach (int row in group)
            {
                var fit = RowFit.Of(model.Family, model.Outcome[row], predictor[row] + (deviation * mode));
                slope += deviation * model.Weights![row] * fit.Residual;
                curvature += deviation * deviation * model.Weights[row] * fit.Weight;
            }

            double change = Math.Clamp(slope / curvature, -2, 2);
            if (Math.Abs(change) < 1e-8)
            {
                break;
            }

            (low, high) = slope > 0 ? (mode, high) : (low, mode);
            mode = mode + change > low && mode + change < high ? mode + change : (low + high) / 2;
        }

        return (mode, curvature);
    }

    private LikelihoodSums SumsOf(StudyRows rows, double[] point)
    {
        var (model, groups) = rowsOf(rows);
        int width = start.Length;
        double deviation = point[^1];
        var sums = new LikelihoodSums(width + 1);
        double[] predictor = model.PredictorAt(point[..^1]);
        var rule = Rule.Value;
        var nodes = new double[Points];
        var shares = new double[Points];
        var x = new double[width + 1];
        var mean = new double[width + 1];
        double[][] scores = Array.ConvertAll(rule, _ => new double[width + 1]);
        foreach (int[] group in groups.Rows)
        {
            rows.Cancellation.ThrowIfCancellationRequested();
            var (mode, curvature) = ModeOf(model, predictor, group, deviation);
            for (int k = 0; k < Points; k++)
            {
                var (standardNode, ruleWeight) = rule[k];
                double node = mode + (standardNode / Math.Sqrt(curvature));
                nodes[k] = node;

                // The ratio of the intercept's standard normal density to the normal density that the rule is adapted to.
                double logRatio = ((standardNode * standardNode) - (node * node) - Math.Log(curvature)) / 2;
                shares[k] = Math.Log(ruleWeight) + logRatio;
                foreach (int row in group)
                {
                    shares[k] -= model.Weights![row] * FitAt(row, k).Deviance / 2;
                }

                Array.Clear(scores[k]);
            }

            double largest = shares.Max(),
                total = shares.Sum(share => Math.Exp(share - largest));
            sums.Deviance -= 2 * (largest + Math.Log(total));
            for (int k = 0; k < Points; k++)
            {
                shares[k] = Math.Exp(shares[k] - largest) / total;
            }

            Array.ForEach(group, AddRow);
            Array.Clear(mean);
            for (int k = 0; k < Points; k++)
            {
                LikelihoodSums.AddTo(mean, shares[k], scores[k]);
            }

            for (int k = 0; k < Points; k++)
            {
                LikelihoodSums.AddTo(scores[k], -1, mean);
                sums.AddOuter(-shares[k], scores[k]);
            }

            LikelihoodSums.AddTo(sums.Score, 1, mean);
        }

        return sums;

        RowFit FitAt(int row, int node)
        {
            double intercept = deviation * nodes[node];
            return RowFit.Of(model.Family, model.Outcome[row], predictor[row] + intercept);
        }

        // Adds the row's score at each node, and its expected information, which is that at the mean node plus the nodes' variance.
        void AddRow(int row)
        {
            double weight = 0;
            double moment = 0;
            double square = 0;
            for (int i = 0; i < width; i++)
            {
                x[i] = model.Columns[i][row];
            }

            for (int k = 0; k < Points; k++)
            {
                var fit = FitAt(row, k);
                double part = shares[k] * model.Weights![row] * fit.Weight;
                weight += part;
                moment += part * nodes[k];
                square += part * nodes[k] * nodes[k];
                x[width] = nodes[k];
                LikelihoodSums.AddTo(scores[k], model.Weights[row] * fit.Residual, x);
            }

            x[width] = weight > 0 ? moment / weight : 0;
            sums.AddOuter(weight, x);
            sums.Values[^1] += square - (moment * x[width]);
        }
    }
}
