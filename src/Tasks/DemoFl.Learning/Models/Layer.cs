using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>
/// One step of a model: shapes and arithmetic, no state, so that one model serves many threads. A pass is done in parts, of single examples unless a
/// layer says otherwise; no sum reaches over parts.
/// </summary>
internal abstract unsafe class Layer
{
    // Made once: a method given as a delegate is an allocation each time.
    private readonly PartialWork<LayerPass> _forward, _backward;

    protected Layer(int inputLength, int outputLength)
    {
        (InputLength, OutputLength) = (inputLength, outputLength);
        (_forward, _backward) = (Forward, Backward);
    }

    /// <summary>Values per example that go in.</summary>
    public int InputLength { get; }

    /// <summary>Values per example that come out.</summary>
    public int OutputLength { get; }

    /// <summary>Multiply-adds with weights for one example, forward; the way back takes up to twice as many.</summary>
    public virtual long Products => 0;

    /// <summary>The layer's tensors, in the order in which they lie in its part of the parameter vector.</summary>
    public virtual ImmutableArray<TensorShape> Tensors => [];

    /// <summary>Whether training changes the layer's tensors, if it has any.</summary>
    public virtual bool IsTrained => Tensors.Length > 0;

    /// <summary>Whether the way back needs what came out.</summary>
    public virtual bool KeepsOutput => false;

    /// <summary>Whether the gradient by the input may lie where the input does, and so in the cache already.</summary>
    public virtual bool GoesBackInPlace => false;

    /// <summary>How many floats of scratch memory passes over up to this many examples need.</summary>
    public virtual int ScratchLength(int maxExamples) => 0;

    /// <summary>Draws the layer's first parameters.</summary>
    public virtual void Initialise(Span<float> parameters, SeededRandom random)
    {
    }

    /// <summary>Computes Output from Input and Parameters.</summary>
    public virtual void Forward(in LayerPass pass) => RunForward(pass, pass.Examples);

    /// <summary>Computes Gradient and InputGradient from OutputGradient, after Forward on the same examples.</summary>
    public virtual void Backward(in LayerPass pass)
    {
        if (pass.InputGradient != null) RunBackward(pass, pass.Examples);
    }

    /// <summary>One part of the way forward.</summary>
    protected abstract void Forward(in LayerPass pass, in Part part);

    /// <summary>One part of the way back.</summary>
    protected abstract void Backward(in LayerPass pass, in Part part);

    protected void RunForward(in LayerPass pass, int units) => pass.Team.Run(pass, _forward, units);

    protected void RunBackward(in LayerPass pass, int units) => pass.Team.Run(pass, _backward, units);

    /// <summary>Uniform in +-sqrt(6 / fanIn) (He et al., 2015), biases zero; only exact operations, so equal on every platform.</summary>
    protected static void InitialiseUniform(Span<float> weights, int fanIn, SeededRandom random)
    {
        var limit = Math.Sqrt(6.0 / fanIn);
        for (int i = 0; i < weights.Length; i++) weights[i] = (float)random.NextBetween(-limit, limit);
    }
}
