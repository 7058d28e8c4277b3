using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>The change from one global model to the next. Every kind of training passes through here.</summary>
internal static class ModelStep
{
    /// <summary>Applies a change to a copy of the model. Variances that noise, quantisation or a strategy made negative become 0.</summary>
    /// <param name="state">The state with W_t.</param>
    /// <param name="layout">The model's tensors, if they are known.</param>
    /// <param name="change">Turns W_t into W_{t+1}.</param>
    /// <exception cref="UnusableSumException">The result is not finite.</exception>
    public static Blob Apply(TrainingState state, ParameterLayout? layout, Action<Span<float>> change) =>
        Blob.CopyOf(state.Parameters, model =>
        {
            change(model);
            if (PlainDifferences.IndexOfNonFinite(model) is >= 0 and var at)
            {
                string place = layout is null ? $"parameter {at}" : $"tensor '{layout.TensorAt(at).Name}'";
                throw new UnusableSumException($"the next model is not finite in {place}; lower lr, or server-lr if it is set");
            }

            foreach (var range in layout?.Buffers.Variances ?? [])
            {
                foreach (ref float variance in model[range])
                {
                    variance = Math.Max(variance, 0);
                }
            }
        });

    /// <summary>Adds a delta to the model: to parameters through the server optimiser if there is one, and to buffers directly.</summary>
    /// <param name="state">The state with W_t and the optimiser's moments.</param>
    /// <param name="layout">The model's tensors, if they are known.</param>
    /// <param name="server">The job's server optimiser.</param>
    /// <param name="delta">The aggregate delta; it is overwritten.</param>
    /// <exception cref="UnusableSumException">The result is not finite.</exception>
    public static (Blob Model, Moments? Moments) Add(TrainingState state, ParameterLayout? layout, ServerStep server, Memory<float> delta)
    {
        if (Moments.OptimizerOf(server) is not { } optimizer)
        {
            return (Apply(state, layout, model => AddTo(model, delta.Span)), state.Moments);
        }

        var moments = Blob.Allocate(state.Moments!.Values.Length);
        state.Moments.Values.CopyTo(moments.Span);
        var next = Apply(state, layout, model =>
        {
            // Without a delta and a first moment, the optimiser leaves a value as it is.
            foreach (var range in layout?.Buffers.Ranges ?? [])
            {
                AddTo(model[range], delta.Span[range]);
                delta.Span[range].Clear();
                moments.Span[range].Clear();
            }

            try
            {
                optimizer.Step(delta.Span, model, moments.Span);
            }
            catch (ArithmeticException e)
            {
                throw new UnusableSumException(e.Message);
            }
        });
        return (next, new Moments(state.Moments.Layout, new Blob(moments)));
    }

    private static void AddTo(Span<float> values, ReadOnlySpan<float> delta)
    {
        for (int i = 0; i < values.Length; i++)
        {
            values[i] += delta[i];
        }
    }
}
