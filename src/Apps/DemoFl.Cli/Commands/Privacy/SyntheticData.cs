using DemoFl.Learning;

namespace DemoFl.Cli.Commands.Privacy;

/// <summary>
/// Synthetic data that shares only its shape with a job's data: numeric columns, categories and classes. The target is a random linear
/// function of the features, with 10 % label noise.
/// </summary>
internal sealed class SyntheticData
{
    private const int TestRows = 4_000;
    private const double Chance = 0.1;

    private readonly Relay.Job _job;
    private readonly Model _model;
    private readonly Column[] _columns;
    private readonly double[][] _rule;
    private readonly int _seed;

    /// <param name="job">Supplies the model and its initial parameters.</param>
    /// <param name="seed">Seed for the rows.</param>
    public SyntheticData(Relay.Job job, ulong seed)
    {
        _job = job;
        _model = job.Model!;
        _seed = (int)(seed % int.MaxValue);
        int inputs = _model.Input.Length;
        _columns = job.Table is { IsAgreed: true } table ? ColumnsOf(table) : UnitColumns(inputs);
        var random = new Random(_seed);
        _rule = new double[_model.Classes][];
        for (int output = 0; output < _rule.Length; output++)
        {
            _rule[output] = [.. Enumerable.Range(0, inputs).Select(_ => SignedUniform(random))];
        }
    }

    /// <summary>Trains a model and returns its test error rate or, for regression, its RMSE as a fraction of the target's range.</summary>
    /// <param name="rows">Number of training rows.</param>
    /// <param name="sources">Leaders that add noise; 0 for none.</param>
    /// <param name="cancellation">Cancels the training.</param>
    public double ErrorOf(int rows, int sources, CancellationToken cancellation)
    {
        var random = new Random(_seed);
        int parts = Math.Min(rows, Environment.ProcessorCount);
        var parties = new Dataset[parts];
        for (int part = 0; part < parts; part++)
        {
            long start = (long)part * rows / parts;
            long end = (part + 1L) * rows / parts;
            parties[part] = Draw((int)(end - start), random);
        }

        var test = Draw(TestRows, random);
        float[] trained = PrivateRehearsal.Train(
            _model,
            _job.Start.Span,
            parties,
            _job.Rules.Noise!,
            _job.Rules.Training.LearningRate,
            sources,
            cancellation
        );
        if (!_model.Objective.IsRegression)
        {
            return 1 - Evaluator.Evaluate(_model, trained, test, cancellation).Accuracy;
        }

        float[] predictions = Evaluator.PredictOutputs(_model, trained, test, cancellation);
        var squaredErrors = predictions.Select((prediction, row) => Math.Pow(prediction - test.TargetOf(row), 2));
        return Math.Sqrt(squaredErrors.Average()) / (2 * Target.Half);
    }

    /// <summary>Midpoint and half-range of the regression target. Regression always has a schema.</summary>
    private (double Middle, double Half) Target
    {
        get
        {
            var target = _job.Table!.Target;
            double low = target.Minimum!.Value;
            double high = target.Maximum!.Value;
            return ((low + high) / 2, (high - low) / 2);
        }
    }

    /// <summary>A draw from [-1, 1).</summary>
    private static double SignedUniform(Random random) => (2 * random.NextDouble()) - 1;

    /// <summary>Without a schema, every input is a number from -1 to 1.</summary>
    private static Column[] UnitColumns(int count)
    {
        var columns = Enumerable.Range(0, count).Select(i => new Column(i, 1, -1, 1, IsNumber: true));
        return [.. columns];
    }

    /// <summary>The inputs that encode one field's categories make one column.</summary>
    private static Column[] ColumnsOf(TableTask table)
    {
        var inputs = table.Inputs.All.Index();
        var groups = inputs.GroupBy(input => (input.Item.Field, input.Item.IsMeasured));
        return [.. groups.Select(group => ColumnOf(table, group.First().Index, group.Count()))];
    }

    private static Column ColumnOf(TableTask table, int first, int width)
    {
        var input = table.Inputs.All[first];
        if (!input.IsScaled)
        {
            return new Column(first, width, 0, 1, IsNumber: false);
        }

        var field = table.Schema.Fields[input.Field];
        return new Column(first, width, field.Minimum!.Value, field.Maximum!.Value, IsNumber: true);
    }

    private Dataset Draw(int count, Random random)
    {
        int length = _model.Input.Length;
        float[] features = new float[checked(count * length)],
            targets = new float[count],
            unit = new float[length];
        for (int row = 0; row < count; row++)
        {
            Array.Clear(unit);
            foreach (var column in _columns)
            {
                column.Draw(random, unit, features.AsSpan(row * length, length));
            }

            targets[row] = TargetOf(unit, random);
        }

        return _model.Objective.IsRegression
            ? new Dataset(_model.Input, features, targets)
            : new Dataset(_model.Input, _model.Classes, features, [.. targets.Select(t => (int)t)]);
    }

    private float TargetOf(float[] row, Random random)
    {
        double[] scores = [.. _rule.Select(rule => rule.Zip(row, (weight, value) => weight * value).Sum())];
        if (_model.Objective.IsRegression)
        {
            double signal = scores[0] / Math.Sqrt(row.Length);
            double noise = Chance * SignedUniform(random);
            var (middle, half) = Target;
            return (float)(middle + (half * Math.Clamp(signal + noise, -1, 1)));
        }

        if (random.NextDouble() < Chance)
        {
            return random.Next(scores.Length);
        }

        return Array.IndexOf(scores, scores.Max());
    }

    /// <summary>A bounded numeric feature or a one-hot categorical feature.</summary>
    private readonly record struct Column(int First, int Width, double Low, double High, bool IsNumber)
    {
        /// <summary>Samples a value and writes it both scaled to [-1, 1] and in raw units. Categories are one-hot encoded.</summary>
        public void Draw(Random random, float[] unit, Span<float> row)
        {
            if (IsNumber)
            {
                unit[First] = (float)SignedUniform(random);
                row[First] = (float)(Low + ((unit[First] + 1) * (High - Low) / 2));
            }
            else if (random.Next(Math.Max(2, Width)) is var level && level < Width)
            {
                unit[First + level] = 1;
                row[First + level] = 1;
            }
        }
    }
}
