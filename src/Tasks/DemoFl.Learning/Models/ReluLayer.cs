namespace DemoFl.Learning;

/// <summary>y = max(x, 0).</summary>
internal sealed unsafe class ReluLayer(int length) : Layer(length, length)
{
    public override bool KeepsOutput => true;

    public override bool GoesBackInPlace => true;

    protected override void Forward(in LayerPass pass, in Part part)
    {
        var examples = part.Of(pass.Examples);
        Elementwise.Relu(Span(pass.Input, examples), Span(pass.Output, examples));
    }

    protected override void Backward(in LayerPass pass, in Part part)
    {
        var examples = part.Of(pass.Examples);
        Elementwise.ReluGradient(Span(pass.Output, examples), Span(pass.OutputGradient, examples), Span(pass.InputGradient, examples));
    }

    private Span<float> Span(float* values, (int Begin, int End) examples) =>
        new(values + ((nint)examples.Begin * InputLength), checked((examples.End - examples.Begin) * InputLength));
}
