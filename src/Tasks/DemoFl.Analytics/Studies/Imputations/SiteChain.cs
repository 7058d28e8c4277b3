using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Learning;
using DemoFl.Tables.Expressions;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.Random;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A site's imputed values, which follow from its rows and the steps so far. It keeps each imputation's values only where they are
/// missing, and writes them into one set of columns for a pass. Not thread-safe.
/// </summary>
internal sealed class SiteChain
{
    private readonly StudyRows _rows;
    private readonly ChainDesign _design;
    private readonly List<ChainStep> _steps = [];

    /// <summary>By input: its standardised numbers or its categories, with NaN where they are missing.</summary>
    private readonly double[][] _observed;

    /// <summary>The columns of all models. Missing values are those of the imputation that was last loaded.</summary>
    private readonly Dictionary<ChainFeature, double[]> _features;

    private readonly Incomplete[] _targets;

    /// <summary>Seeded by the site's values, so that nobody else can repeat its draws.</summary>
    private readonly Random _random;

    /// <summary>Names this chain of these rows in the site's log.</summary>
    private readonly string _id;

    private StudyRows[]? _completed;

    public SiteChain(StudyRows rows, ChainDesign design, string[] parties)
    {
        _rows = rows;
        _design = design;
        _observed = [.. design.Imputation.Inputs.Zip(design.Summaries, Standardised)];
        _features = design.Targets.SelectMany(target => target.Predictors).Distinct().ToDictionary(feature => feature, ColumnOf);
        _targets = Array.ConvertAll(design.Targets, IncompleteOf);

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(design.Seed));
        foreach (var input in design.Imputation.Inputs)
        {
            // The last bits of a computed value differ between machines.
            float[] rounded = Array.ConvertAll(input.ValuesAt(rows), value => double.IsNaN(value) ? float.NaN : (float)value);
            hash.AppendData(MemoryMarshal.AsBytes(rounded.AsSpan()));
        }

        _random = new Xoshiro256StarStar(BitConverter.ToInt32(hash.GetCurrentHash()), threadSafe: false);
        Array.ForEach(_observed, values => hash.AppendData(MemoryMarshal.AsBytes(values.AsSpan())));
        hash.AppendData(Encoding.UTF8.GetBytes(string.Join(' ', [design.Key, .. parties])));
        _id = Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    /// <summary>The steps of an earlier question with this chain; null if the site has none.</summary>
    public ChainStep[]? Kept => field ??= _rows.ImputationLog?.Find(_id);

    private int Count => _design.Imputation.Count;

    /// <summary>Takes the steps that it lacks; false if it has taken others.</summary>
    public bool TryFollow(IReadOnlyList<ChainStep> steps)
    {
        int taken = _steps.Count;
        if (taken > steps.Count || (taken > 0 && !_steps[^1].Stored.SequenceEqual(steps[taken - 1].Stored)))
        {
            return false;
        }

        foreach (var step in steps.Skip(taken))
        {
            // Only a site that has restarted, or that follows a kept chain, has not answered the step's round.
            if (!_targets[step.Target].Models[^1].CanStep)
            {
                SumsOf(step.Target);
            }

            Take(step);
        }

        return true;
    }

    /// <summary>The squares of the site's intercepts, and each imputation's sums; null if they are not finite.</summary>
    public double[]? SumsOf(int target)
    {
        var own = _targets[target];
        double variance = _steps.FindLast(step => step.Target == target)?.SiteVariance ?? ChainStep.FirstSiteVariance;
        List<double> sums = [own.Missing.Length < _rows.Count ? own.Models.Sum(model => model.Squares) : 0];
        foreach (var (imputation, model) in own.Models.Index())
        {
            _rows.Cancellation.ThrowIfCancellationRequested();
            Load(imputation);
            var (score, information, squares) = own.Pass.At(model.Equations);
            sums.AddRange(model.Eliminate(score, information, squares, variance).Values);
        }

        return sums.TrueForAll(double.IsFinite) ? [.. sums] : null;
    }

    /// <summary>The rows of each imputation after the last step. The site keeps the steps for later questions.</summary>
    /// <exception cref="NoAnswerException">A variable of the question is undefined in one of them.</exception>
    public StudyRows[] Complete()
    {
        if (_completed is null)
        {
            _rows.ImputationLog?.Keep(_id, [.. _steps]);
            _completed = [.. Enumerable.Range(0, Count).Select(RowsOf)];
        }

        return _completed;
    }

    /// <summary>The same with the steps of an earlier question.</summary>
    public StudyRows[] CompleteAsKept() =>
        Kept is { } steps && TryFollow(steps) ? Complete() : throw new NoAnswerException("it no longer has the imputations; ask again");

    private static double ValueOf(ChainFeature feature, double value)
    {
        if (feature.Level is null)
        {
            return double.IsNaN(value) ? 0 : value;
        }

        return value == feature.Level ? 1 : 0;
    }

    private double[] Standardised(ImputationInput input, InputSummary summary) =>
        Array.ConvertAll(input.ValuesAt(_rows), value => double.IsNaN(value) ? double.NaN : (value - summary.Mean) / summary.Deviation);

    private double[] ColumnOf(ChainFeature feature) => Array.ConvertAll(_observed[feature.Input], value => ValueOf(feature, value));

    /// <summary>Before its first draw, a missing value counts as the mean or as the reference category.</summary>
    private Incomplete IncompleteOf(ChainTarget target)
    {
        double[] observed = _observed[target.Input];
        int[] missing = [.. Enumerable.Range(0, observed.Length).Where(row => double.IsNaN(observed[row]))];
        double[][] columns = [_rows[RowExpression.One], .. target.Predictors.Select(feature => _features[feature])];
        var imputations = Enumerable.Range(0, Count);
        return new Incomplete(missing, columns, new ChainPass(target, observed, columns))
        {
            Features = [.. _features.Keys.Where(feature => feature.Input == target.Input)],
            Values = [.. imputations.Select(_ => ColumnMath.Gather(observed, missing))],
            Models = [.. imputations.Select(_ => new SiteIntercepts(target))],
        };
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Load(int imputation)
    {
        foreach (var target in _targets)
        {
            double[] values = target.Values[imputation];
            int[] missing = target.Missing;
            foreach (var feature in target.Features)
            {
                double[] column = _features[feature];
                for (int i = 0; i < values.Length; i++)
                {
                    column[missing[i]] = ValueOf(feature, values[i]);
                }
            }
        }
    }

    private void Take(ChainStep step)
    {
        var target = _design.Targets[step.Target];
        var own = _targets[step.Target];
        foreach (var (imputation, model) in own.Models.Index())
        {
            double sigma = step.SigmaOf(imputation, target.Width);
            model.Step(step.CoefficientsOf(imputation, target.Width), sigma, step.IsDraw ? NextNormal : null);
            if (step.IsDraw)
            {
                Load(imputation);
                own.Values[imputation] = Draw(target, own, model);
            }
        }

        _steps.Add(step);
    }

    private double NextNormal() => Normal.Sample(_random, 0, 1);

    private double[] Draw(ChainTarget target, Incomplete own, SiteIntercepts model)
    {
        double[][] predictors = Array.ConvertAll(model.Equations, own.PredictorOf);
        if (target.IsLinear)
        {
            return Array.ConvertAll(predictors[0], mean => mean + (model.Sigma * NextNormal()));
        }

        ChainPass.ToProbabilities(predictors);
        double[] categories = new double[own.Missing.Length];
        for (int row = 0; row < categories.Length; row++)
        {
            int category = predictors.Length;
            for (double rest = _random.NextDouble(); category > 0 && rest >= predictors[category - 1][row]; category--)
            {
                rest -= predictors[category - 1][row];
            }

            categories[row] = target.Categories[category];
        }

        return categories;
    }

    private StudyRows RowsOf(int imputation)
    {
        Dictionary<int, double[]> fields = [];
        foreach (var (target, own) in _design.Targets.Zip(_targets))
        {
            var input = _design.Imputation.Inputs[target.Input];
            var summary = _design.Summaries[target.Input];
            double[] values = [.. _rows[input.Column!]];
            foreach (var (row, value) in own.Missing.Zip(own.Values[imputation]))
            {
                values[row] = input.ToColumn(summary.Mean + (summary.Deviation * value));
            }

            fields[input.Column!.Fields.Min] = values;
        }

        var completed = _rows.With(fields);
        if (_design.Imputation.Imputed.FirstOrDefault(variable => Array.Exists(completed[variable], double.IsNaN)) is { } undefined)
        {
            throw new NoAnswerException(
                $"'{undefined.Name}' is undefined in some rows after imputation; give cut the outer edges -Inf and Inf, list a positive "
                    + "column as log(x) in impute, or name the column in complete"
            );
        }

        return completed;
    }

    /// <summary>An incomplete column.</summary>
    /// <param name="Missing">The rows that lack it.</param>
    /// <param name="Columns">The intercept and the predictors of its model.</param>
    /// <param name="Pass">Sums that model.</param>
    private sealed record Incomplete(int[] Missing, double[][] Columns, ChainPass Pass)
    {
        /// <summary>Its own columns in the other models.</summary>
        public required ChainFeature[] Features { get; init; }

        /// <summary>By imputation: the values of the missing rows.</summary>
        public required double[][] Values { get; init; }

        /// <summary>By imputation.</summary>
        public required SiteIntercepts[] Models { get; init; }

        /// <summary>The linear predictor of the missing rows.</summary>
        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public double[] PredictorOf(double[] coefficients)
        {
            double[] predictor = new double[Missing.Length];
            foreach (var (coefficient, column) in coefficients.Zip(Columns))
            {
                for (int i = 0; i < predictor.Length; i++)
                {
                    predictor[i] += coefficient * column[Missing[i]];
                }
            }

            return predictor;
        }
    }
}
