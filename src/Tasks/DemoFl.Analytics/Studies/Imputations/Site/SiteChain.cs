using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using MathNet.Numerics.Random;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A site's imputed values, which follow from its rows and the cycles so far. It keeps each imputation's values only where they are
/// missing, and works on one imputation at a time. Not thread-safe.
/// </summary>
internal sealed class SiteChain
{
    private readonly StudyRows _original;
    private readonly ChainRows _rows;
    private readonly SiteModel[] _models;
    private readonly ColumnSampler[] _samplers;
    private readonly JointSampler _joint;

    /// <summary>By imputation: the result of <see cref="ChainRows.Save"/>.</summary>
    private readonly double[][][] _values;

    /// <summary>By model, and then by imputation: the sums after the last cycle.</summary>
    private readonly ChainSums[][] _sums;

    /// <summary>The last cycle that has begun.</summary>
    private ModelStep[] _steps = [];

    private int _cycles;

    /// <summary>The imputations that have taken that cycle. A round that is cancelled leaves the others to the next one.</summary>
    private int _advanced;

    private StudyRows[]? _completed;

    public SiteChain(StudyRows rows, ChainDesign design)
    {
        int imputations = design.Imputation.Count;
        _original = rows;
        _rows = new ChainRows(rows, design, RandomOf(rows, design));
        _models = Array.ConvertAll(design.Models, model => model.AtSite(model, _rows));
        var ofColumns = _models.Take(design.Columns.Length).Cast<IColumnModel>();
        _samplers = [.. ofColumns.Select(own => new ColumnSampler(_rows, own, _models))];
        _joint = new JointSampler(_rows, _samplers);
        _values = [.. Enumerable.Repeat(_rows.Save(), imputations)];
        _sums = Array.ConvertAll(_models, _ => new ChainSums[imputations]);
        _advanced = imputations;
    }

    /// <summary>Takes the cycles that it lacks; false if it has taken others.</summary>
    public bool TryFollow(IReadOnlyList<ModelStep[]> cycles)
    {
        if (_cycles > cycles.Count || (_cycles > 0 && !_steps.Zip(cycles[_cycles - 1], AreEqual).All(isEqual => isEqual)))
        {
            return false;
        }

        FinishCycle();
        while (_cycles < cycles.Count)
        {
            _steps = cycles[_cycles];
            _cycles++;
            _advanced = 0;
            FinishCycle();
        }

        return true;

        static bool AreEqual(ModelStep one, ModelStep other) => one.Stored.SequenceEqual(other.Stored);
    }

    /// <summary>The squares of the site's intercepts in a model, and then each imputation's <see cref="ChainSums"/>.</summary>
    public double[] SumsOf(int model) => [_models[model].SiteSquares, .. _sums[model].SelectMany(sums => sums.Values)];

    /// <summary>The rows of each imputation after the last cycle.</summary>
    public StudyRows[] Complete() => _completed ??= Array.ConvertAll(_values, RowsOf);

    /// <summary>Seeded by the site's values, so that nobody else can repeat its draws.</summary>
    private static Xoshiro256StarStar RandomOf(StudyRows rows, ChainDesign design)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(design.Seed));
        var variables = design.Imputation.Predictors.Concat(design.Imputation.Model.Variables);
        foreach (int field in variables.SelectMany(variable => variable.Fields).Distinct().Order())
        {
            // The last bits of a converted value differ between machines.
            float[] rounded = Array.ConvertAll(rows.ValuesOf(field), value => double.IsNaN(value) ? float.NaN : (float)value);
            hash.AppendData(MemoryMarshal.AsBytes(rounded.AsSpan()));
        }

        return new Xoshiro256StarStar(BitConverter.ToInt32(hash.GetCurrentHash()), threadSafe: false);
    }

    private void FinishCycle()
    {
        for (; _advanced < _values.Length; _advanced++)
        {
            _original.Cancellation.ThrowIfCancellationRequested();
            Advance(_advanced);
        }
    }

    private void Advance(int imputation)
    {
        _rows.Restore(_values[imputation]);
        Array.ForEach(_samplers, sampler => sampler.UpdateFeatures());
        foreach (var (model, step) in _models.Zip(_steps))
        {
            model.Take(imputation, step.DrawOf(imputation));
        }

        Array.ForEach(_samplers, sampler => sampler.Draw());
        _joint.Draw();
        _values[imputation] = _rows.Save();
        foreach (var (index, model) in _models.Index())
        {
            _sums[index][imputation] = model.Sum(_steps[index].SiteVariance, isWarmUp: _cycles <= ChainRounds.WarmUp);
        }
    }

    private StudyRows RowsOf(double[][] values)
    {
        _rows.Restore(values);
        return _rows.ToRows(_original);
    }
}
