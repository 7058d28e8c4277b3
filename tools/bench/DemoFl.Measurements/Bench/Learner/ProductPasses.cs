using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.Learner;

/// <summary>
/// The matrix multiplications of a model: its convolutions and dense layers, forward and back, each on memory of its own that is filled once. What is
/// between them is left out: pooling, activation functions, loss, update. So is the way back through the second convolution, whose work follows from how many of its numbers are zero.
/// </summary>
internal sealed unsafe class ProductPasses
{
    private readonly List<(Layer Layer, LayerPass Pass)> _passes = [];
    private readonly List<AlignedBuffer> _memory = [];

    public ProductPasses(Model model, int examples)
    {
        var random = new SeededRandom(1);
        var team = new Team();
        foreach (var layer in model.Layers.Where(layer => layer.IsTrained))
        {
            var parameters = layer.Tensors.Sum(tensor => tensor.Length);
            _passes.Add((layer, new LayerPass
            {
                Examples = examples,
                Parameters = Filled(parameters, random),
                Gradient = Filled(parameters, random),
                Input = Filled(examples * layer.InputLength, random),
                Output = Filled(examples * layer.OutputLength, random),
                OutputGradient = Filled(examples * layer.OutputLength, random),

                // Nobody needs the gradient by the image.
                InputGradient = _passes.Count == 0 ? null : Filled(examples * layer.InputLength, random),
                Scratch = New(layer.ScratchLength(examples)).Pointer,
                Team = team,
            }));
        }
    }

    public void Run()
    {
        foreach (var (layer, pass) in _passes)
        {
            layer.Forward(pass);
            if (layer is not ConvolutionLayer || pass.InputGradient == null) layer.Backward(pass);
        }
    }

    private float* Filled(int length, SeededRandom random)
    {
        var buffer = New(length);
        foreach (ref var value in buffer.Span) value = (float)random.NextBetween(-1, 1);
        return buffer.Pointer;
    }

    private AlignedBuffer New(int length)
    {
        _memory.Add(new AlignedBuffer(length));
        return _memory[^1];
    }
}
