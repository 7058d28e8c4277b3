using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>y = W x + b, with W [outputs x inputs] as PyTorch's Linear keeps it.</summary>
internal sealed unsafe class DenseLayer(string name, int inputs, int outputs) : Layer(inputs, outputs)
{
    public override ImmutableArray<TensorShape> Tensors { get; } =
        [new TensorShape($"{name}.weight", [outputs, inputs]), new TensorShape($"{name}.bias", [outputs])];

    public override long Products => (long)InputLength * OutputLength;

    public override void Initialise(Span<float> parameters, SeededRandom random)
    {
        InitialiseUniform(parameters[..(InputLength * OutputLength)], InputLength, random);
        parameters[(InputLength * OutputLength)..].Clear();
    }

    // Parts are of columns, not of examples: so every weight is read, and its gradient written, by one thread alone.
    public override void Forward(in LayerPass pass) => RunForward(pass, Tile.Over(OutputLength));

    public override void Backward(in LayerPass pass)
    {
        Elementwise.SumRows(pass.OutputGradient, pass.Examples, new Span<float>(Bias(pass.Gradient), OutputLength), pass.Accumulate);
        RunBackward(pass, Tile.Over(InputLength));
    }

    protected override void Forward(in LayerPass pass, in Part part)
    {
        var (begin, end) = ColumnsOf(part, OutputLength);
        var bias = new ReadOnlySpan<float>(Bias(pass.Parameters), OutputLength)[begin..end];
        var output = new Matrix(pass.Output, pass.Examples, OutputLength).ColumnsOf(begin, end);
        for (var i = 0; i < pass.Examples; i++) bias.CopyTo(new Span<float>(output.At(i, 0), bias.Length));
        var input = new Matrix(pass.Input, pass.Examples, InputLength);
        part.Memory.Gemm.Multiply(input, Weights(pass.Parameters).Transposed.ColumnsOf(begin, end), output, accumulate: true);
    }

    protected override void Backward(in LayerPass pass, in Part part)
    {
        var (begin, end) = ColumnsOf(part, InputLength);
        var gemm = part.Memory.Gemm;
        var outputGradient = new Matrix(pass.OutputGradient, pass.Examples, OutputLength);
        var input = new Matrix(pass.Input, pass.Examples, InputLength).ColumnsOf(begin, end);
        gemm.Multiply(outputGradient.Transposed, input, Weights(pass.Gradient).ColumnsOf(begin, end), pass.Accumulate);
        if (pass.InputGradient == null) return;
        var inputGradient = new Matrix(pass.InputGradient, pass.Examples, InputLength).ColumnsOf(begin, end);
        gemm.Multiply(outputGradient, Weights(pass.Parameters).ColumnsOf(begin, end), inputGradient);
    }

    private static (int Begin, int End) ColumnsOf(in Part part, int columns)
    {
        var (begin, end) = part.Of(Tile.Over(columns));
        return (begin * Tile.Columns, Math.Min(end * Tile.Columns, columns));
    }

    private Matrix Weights(float* parameters) => new(parameters, OutputLength, InputLength);

    private float* Bias(float* parameters) => parameters + ((nint)InputLength * OutputLength);
}
