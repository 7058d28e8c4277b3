using DemoFl.Learning;

namespace DemoFl.Ledger;

/// <summary>
/// A ledger's model: zero or more ReLU layers, then one logistic output for two classes or a softmax for more. Sums run in a fixed order,
/// so every processor predicts the same classes. Thread-safe.
/// </summary>
internal sealed class DenseNetwork
{
    private readonly LedgerTerms _terms;
    private readonly double[] _parameters;
    private readonly int[] _widths,
        _offsets;

    /// <param name="terms">Defines the shape.</param>
    /// <param name="parameters">Fixed-point weights, layer by layer. Each unit has one row, which ends with its bias.</param>
    public DenseNetwork(LedgerTerms terms, ReadOnlySpan<long> parameters)
    {
        _terms = terms;
        _widths = terms.Widths;
        _offsets = new int[terms.Hidden.Length + 1];
        _parameters = Array.ConvertAll(parameters.ToArray(), p => p / VectorUnits.OfParameter);
        for (int layer = 1; layer < Layers; layer++)
        {
            _offsets[layer] = _offsets[layer - 1] + ((_widths[layer - 1] + 1) * _widths[layer]);
        }
    }

    public ColumnScales Scales { get; init; } = ColumnScales.None;

    private int Layers => _offsets.Length;

    /// <summary>The genesis parameters: zeros for a linear model, otherwise He's uniform initialisation from the terms' seed.</summary>
    public static long[] Initial(LedgerTerms terms)
    {
        var parameters = new long[terms.Length];
        int[] widths = terms.Widths;
        var random = new SeededRandom(terms.Seed);
        for (int layer = 0, at = 0; !terms.Hidden.IsEmpty && layer + 1 < widths.Length; layer++)
        {
            double bound = Math.Sqrt(6.0 / widths[layer]) * VectorUnits.OfParameter;
            for (int unit = 0; unit < widths[layer + 1]; unit++, at += widths[layer] + 1)
            {
                foreach (ref long weight in parameters.AsSpan(at, widths[layer]))
                {
                    weight = (long)Math.Round(random.NextBetween(-bound, bound));
                }
            }
        }

        return parameters;
    }

    /// <summary>The number of misclassified examples, and the mean cross-entropy.</summary>
    public (int Wrong, double Loss) Evaluate(Dataset examples)
    {
        double[][] activations = Buffers();
        int wrong = 0;
        double loss = 0;
        double[] outputs = activations[^1];
        for (int i = 0; i < examples.Count; i++)
        {
            Forward(examples.FeaturesOf(i), activations);
            int label = examples.LabelOf(i);
            int predicted = outputs switch
            {
                [> 0] => 1,
                [_] => 0,
                _ => Array.IndexOf(outputs, outputs.Max()),
            };
            wrong += predicted == label ? 0 : 1;
            ToProbabilities(outputs);
            loss -= Math.Log(Math.Max(1e-16, ProbabilityOf(label, outputs)));
        }

        return (wrong, loss / examples.Count);
    }

    /// <summary>The misclassification rate.</summary>
    public double ErrorOn(Dataset examples) => (double)Evaluate(examples).Wrong / examples.Count;

    /// <summary>
    /// Sum of per-example gradients, each clipped to the terms' L2 norm. Sensitivity to replacing one example is twice that norm.
    /// </summary>
    public double[] GradientOn(Dataset examples)
    {
        var sum = new double[_parameters.Length];
        double[][] activations = Buffers();
        double[][] deltas = Buffers();
        for (int i = 0; i < examples.Count; i++)
        {
            Forward(examples.FeaturesOf(i), activations);
            double norm = Backward(examples.LabelOf(i), activations, deltas),
                factor = Math.Min(1, _terms.Clip / norm);

            // An overflowed gradient is dropped: a NaN in the sum would reveal its example through any noise.
            for (int layer = 0; layer < Layers && double.IsFinite(norm); layer++)
            {
                for (int unit = 0; unit < _widths[layer + 1]; unit++)
                {
                    var row = Row(sum, layer, unit);
                    double delta = deltas[layer + 1][unit] * factor;
                    AddScaled(activations[layer], delta, row);
                    row[^1] += delta;
                }
            }
        }

        return sum;
    }

    /// <summary>The dot product of the parameters with a vector; 0 if it is empty.</summary>
    public double Dot(double[] vector) => Dot(vector, _parameters);

    /// <summary>Each layer's weights, then its biases, as in a model file. Of two classes, the first has the logit 0.</summary>
    public float[] ToTensors()
    {
        var tensors = new List<float>();
        for (int layer = 0; layer < Layers; layer++)
        {
            int padding = layer == Layers - 1 ? _terms.Classes - _terms.Rows : 0;
            float[] biases = new float[padding + _widths[layer + 1]];
            tensors.AddRange(new float[padding * _widths[layer]]);
            for (int unit = 0; unit < _widths[layer + 1]; unit++)
            {
                var row = Row(_parameters, layer, unit);
                tensors.AddRange(row[..^1].ToArray().Select(weight => (float)weight));
                biases[padding + unit] = (float)row[^1];
            }

            tensors.AddRange(biases);
        }

        return [.. tensors];
    }

    private void Forward(ReadOnlySpan<float> features, double[][] activations)
    {
        Scales.Apply(features, activations[0]);
        for (int layer = 0; layer < Layers; layer++)
        {
            for (int unit = 0; unit < _widths[layer + 1]; unit++)
            {
                var row = Row(_parameters, layer, unit);
                double value = Dot(activations[layer], row, start: row[^1]);
                activations[layer + 1][unit] = layer < Layers - 1 ? Math.Max(0, value) : value;
            }
        }
    }

    /// <summary>Backpropagates one example and returns its gradient's norm. A layer's gradient is an outer product.</summary>
    private double Backward(int label, double[][] activations, double[][] deltas)
    {
        double[] errors = deltas[^1];
        activations[^1].AsSpan().CopyTo(errors);
        ToProbabilities(errors);
        errors[errors.Length == 1 ? 0 : label] -= errors.Length == 1 ? label : 1;
        double squares = 0;
        for (int layer = Layers - 1; ; layer--)
        {
            double[] inputs = activations[layer];
            double[] above = deltas[layer + 1];
            double[] below = deltas[layer];
            squares += Dot(above, above) * (1 + Dot(inputs, inputs));
            if (layer == 0)
            {
                return Math.Sqrt(squares);
            }

            Array.Clear(below);
            for (int unit = 0; unit < above.Length; unit++)
            {
                AddScaled(Row(_parameters, layer, unit)[..^1], above[unit], below);
            }

            for (int i = 0; i < below.Length; i++)
            {
                below[i] = inputs[i] > 0 ? below[i] : 0;
            }
        }
    }

    private double[][] Buffers() => Array.ConvertAll(_widths, width => new double[width]);

    private Span<double> Row(double[] values, int layer, int unit) =>
        values.AsSpan(_offsets[layer] + (unit * (_widths[layer] + 1)), _widths[layer] + 1);

    private static void ToProbabilities(double[] logits)
    {
        if (logits.Length == 1)
        {
            logits[0] = 1 / (1 + Math.Exp(-logits[0]));
            return;
        }

        double largest = logits.Max(),
            sum = 0;
        foreach (ref double value in logits.AsSpan())
        {
            value = Math.Exp(value - largest);
            sum += value;
        }

        foreach (ref double value in logits.AsSpan())
        {
            value /= sum;
        }
    }

    private static double Dot(ReadOnlySpan<double> values, ReadOnlySpan<double> weights, double start = 0)
    {
        for (int i = 0; i < values.Length; i++)
        {
            start += weights[i] * values[i];
        }

        return start;
    }

    private static void AddScaled(ReadOnlySpan<double> values, double factor, Span<double> sum)
    {
        for (int i = 0; i < values.Length; i++)
        {
            sum[i] += factor * values[i];
        }
    }

    /// <summary>A single output is the probability of the second class.</summary>
    private static double ProbabilityOf(int label, double[] outputs)
    {
        if (outputs is [var second])
        {
            return label == 1 ? second : 1 - second;
        }

        return outputs[label];
    }
}
