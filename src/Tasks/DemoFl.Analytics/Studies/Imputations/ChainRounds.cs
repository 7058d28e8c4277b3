using System.Security.Cryptography;
using System.Text;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The rounds of a chain. Each sums the score and information of one column's model in all imputations, and the coordinator stores only the
/// new coefficients. All draws follow from the data, so the same tables give the same imputations.
/// </summary>
internal sealed class ChainRounds(Study study, ChainDesign design)
{
    /// <summary>The passes over all incomplete columns.</summary>
    public const int Cycles = 10;

    private const int MaxNewtonSteps = 12;

    /// <summary>The precision of a weak normal prior on each standardised coefficient, which keeps a model defined under separation.</summary>
    private const double Prior = 0.1;

    /// <summary>A logistic model is drawn from once its estimate is within a standard error.</summary>
    private const double SmallDecrement = 1;

    /// <summary>The decimals of a stored coefficient. Every round carries all earlier ones.</summary>
    private const int Decimals = 5;

    private readonly List<ChainStep> _steps = [];

    private readonly string _key = $"{string.Join(' ', study.State.Parties)}\n{design.Key}";

    private int Count => design.Imputation.Count;

    /// <summary>Returns the function that gives a site's rows in each imputation.</summary>
    public async Task<Func<StudyRows, StudyRows[]>> RunAsync()
    {
        var round = new StudyRound.Counts(1, IsExact: true, rows => [ChainAt(rows).Kept is null ? 0 : 1])
        {
            Redact = sites => [sites[0] == study.State.Parties.Length ? 1 : 0],
        };
        if (await study.Sums.AskAsync(round) is [1])
        {
            return rows => ChainAt(rows).CompleteAsKept();
        }

        study.Sums.BeginFit();
        for (int cycle = 0; cycle < Cycles; cycle++)
        {
            for (int target = 0; target < design.Targets.Length; target++)
            {
                await DrawAsync(target);
            }
        }

        return rows => ChainAt(rows, _steps).Complete();
    }

    private static Vector<double> Damped(Vector<double> change) => change * Math.Min(1, SiteIntercepts.MaxChange / change.InfinityNorm());

    /// <summary>The site's chain, unless it has gone another way in an earlier attempt.</summary>
    private SiteChain ChainAt(StudyRows rows, List<ChainStep>? steps = null)
    {
        var current = rows.Prepared($"imputations {_key}", [], () => new SiteChain[] { new(rows, design, study.State.Parties) });
        if (steps is not null && !current[0].TryFollow(steps))
        {
            current[0] = new SiteChain(rows, design, study.State.Parties);
            current[0].TryFollow(steps);
        }

        return current[0];
    }

    private async Task DrawAsync(int target)
    {
        var model = design.Targets[target];
        for (int step = 1; step == 1 || !_steps[^1].IsDraw; step++)
        {
            bool isLast = step >= MaxNewtonSteps;
            int values = 1 + (Count * LikelihoodSums.LengthOf(model.Width));
            var round = new StudyRound.Reals(values, rows => ChainAt(rows, _steps).SumsOf(target))
            {
                Redact = sums => NextStep(target, sums, isLast),
            };
            double[] stored = await study.Sums.AskAsync(round);
            if (stored.Length != ChainStep.LengthOf(model, Count))
            {
                string name = design.Imputation.Inputs[model.Input].Name;
                throw new StudyRefusal($"the imputation model of '{name}' has no estimate; transform skewed columns, or use fewer");
            }

            _steps.Add(new ChainStep(target, stored));
        }
    }

    /// <summary>At the coordinator: the values of the next <see cref="ChainStep"/>; none if the sums allow no step.</summary>
    private double[] NextStep(int target, double[] sums, bool isLast)
    {
        var model = design.Targets[target];
        var summary = design.Summaries[model.Input];
        var before = _steps.FindLast(step => step.Target == target);
        var parts = sums[1..].Chunk(LikelihoodSums.LengthOf(model.Width));
        int width = model.Width;
        Posterior[] fits = [.. parts.Select((own, i) => new Posterior(before?.CoefficientsOf(i, width), width, own))];
        bool isDraw = model.IsLinear || isLast || Array.TrueForAll(fits, fit => fit.Decrement + fit.OwnPart < SmallDecrement);

        // The sites' intercepts were last drawn too, so their mean square estimates their variance. It is rounded to hide each of them.
        double variance = before?.SiteVariance ?? ChainStep.FirstSiteVariance;
        if (before is { IsDraw: true })
        {
            double meanSquare = sums[0] / (summary.Sites * Count * model.Equations);
            variance = Math.Pow(2, Math.Clamp(Math.Round(Math.Log2(meanSquare)), -12, 4));
        }

        var random = new Random(BitConverter.ToInt32(SHA256.HashData(Encoding.UTF8.GetBytes($"{design.Seed}\n{_steps.Count}"))));
        var all = fits.SelectMany(fit => isDraw ? Draw(fit) : [1, .. fit.Start + Damped(fit.Change)]);
        double[] stored = [isDraw ? 1 : 0, variance, .. all.Select(value => Math.Round(value, Decimals))];
        return Array.TrueForAll(stored, double.IsFinite) ? stored : [];

        double[] Draw(Posterior fit)
        {
            double squares = fit.OwnPart + (Prior * (fit.Start * fit.Start)) - fit.Decrement;
            double sigma = model.IsLinear ? Math.Sqrt(squares / ChiSquared.Sample(random, summary.Rows - model.Width)) : 1;
            var noise = fit.Root * CreateVector.Random<double>(model.Width, new Normal(random));
            return [sigma, .. fit.Start + fit.Change + (sigma * noise)];
        }
    }

    /// <summary>The normal approximation of one imputation's posterior, from one Newton step. It is exact for a linear model.</summary>
    private sealed class Posterior
    {
        public Posterior(double[]? start, int width, double[] values)
        {
            var sums = new LikelihoodSums(width, values);
            Start = CreateVector.Dense(start ?? new double[width]);
            var score = CreateVector.Dense(sums.Score.ToArray()) - (Prior * Start);
            var evd = CreateMatrix.DenseOfRowArrays(sums.Information).Evd(Symmetricity.Symmetric);
            var deviations = evd.D.Diagonal().Map(value => 1 / Math.Sqrt(value + Prior), Zeros.Include);

            // The symmetric root does not depend on the signs of the eigenvectors.
            Root = evd.EigenVectors * CreateMatrix.DenseOfDiagonalVector(deviations) * evd.EigenVectors.Transpose();
            Change = Root * (Root * score);
            Decrement = score * Change;
            OwnPart = sums.Deviance;
        }

        public Vector<double> Start { get; }

        public Vector<double> Change { get; }

        /// <summary>A square root of the covariance, up to sigma.</summary>
        public Matrix<double> Root { get; }

        public double Decrement { get; }

        /// <summary>See <see cref="SiteIntercepts.Eliminate"/>.</summary>
        public double OwnPart { get; }
    }
}
