using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>
/// ReLU and 2x2 max-pooling with stride 2 on channels-last images: max and ReLU commute, so ReLU costs nothing. The gradient goes to the
/// first of the four that is the maximum, if that is positive. An odd last row or column is dropped, as in PyTorch.
/// </summary>
internal sealed unsafe class PoolLayer : Layer
{
    private const int Lanes = 16;

    private readonly int _channels, _height, _width;

    public PoolLayer(int channels, int height, int width)
        : base(channels * height * width, channels * (height / 2) * (width / 2))
    {
        if (channels % Lanes != 0) throw new ArgumentException($"{channels} channels are not a multiple of {Lanes}.", nameof(channels));
        (_channels, _height, _width) = (channels, height, width);
    }

    public override bool KeepsOutput => true;

    public override bool GoesBackInPlace => true;

    private nint InputRow => (nint)_width * _channels;

    protected override void Forward(in LayerPass pass, in Part part)
    {
        var (begin, end) = part.Of(pass.Examples);
        var output = pass.Output + ((nint)begin * OutputLength);
        for (nint example = begin; example < end; example++)
        {
            for (nint y = 0; y < _height / 2; y++)
            {
                var top = pass.Input + (example * InputLength) + (2 * y * InputRow);
                for (nint x = 0; x < _width / 2; x++, top += 2 * _channels)
                {
                    for (nint channel = 0; channel < _channels; channel += Lanes, output += Lanes)
                    {
                        var at = top + channel;
                        var upper = Vector512.Max(Vector512.Load(at), Vector512.Load(at + _channels));
                        var lower = Vector512.Max(Vector512.Load(at + InputRow), Vector512.Load(at + InputRow + _channels));
                        Vector512.Max(Vector512.Max(upper, lower), Vector512<float>.Zero).Store(output);
                    }
                }
            }
        }
    }

    protected override void Backward(in LayerPass pass, in Part part)
    {
        var (begin, end) = part.Of(pass.Examples);
        var from = (nint)begin * OutputLength;
        for (nint example = begin; example < end; example++)
        {
            for (nint y = 0; y < _height / 2; y++)
            {
                var top = (example * InputLength) + (2 * y * InputRow);
                for (nint x = 0; x < _width / 2; x++, top += 2 * _channels)
                {
                    for (nint channel = 0; channel < _channels; channel += Lanes, from += Lanes) Route(pass, from, top + channel);
                }
            }

            ClearDropped(pass.InputGradient + (example * InputLength));
        }
    }

    /// <summary>An odd last column and row had no part in the output.</summary>
    private void ClearDropped(float* gradient)
    {
        for (nint y = 0; (_width & 1) != 0 && y < _height; y++) new Span<float>(gradient + ((y + 1) * InputRow) - _channels, _channels).Clear();
        if ((_height & 1) != 0) new Span<float>(gradient + ((_height - 1) * InputRow), (int)InputRow).Clear();
    }

    private void Route(in LayerPass pass, nint from, nint to)
    {
        var maximum = Vector512.Load(pass.Output + from);
        var gradient = Vector512.Load(pass.OutputGradient + from) & Vector512.GreaterThan(maximum, Vector512<float>.Zero);
        gradient = Take(pass, to, maximum, gradient);
        gradient = Take(pass, to + _channels, maximum, gradient);
        gradient = Take(pass, to + InputRow, maximum, gradient);
        Take(pass, to + InputRow + _channels, maximum, gradient);
    }

    // Gives the gradient to the lanes whose input is the maximum, and returns what is left for the other inputs.
    private static Vector512<float> Take(in LayerPass pass, nint index, Vector512<float> maximum, Vector512<float> gradient)
    {
        var mine = Vector512.Equals(Vector512.Load(pass.Input + index), maximum);
        (gradient & mine).Store(pass.InputGradient + index);
        return Vector512.AndNot(gradient, mine);
    }
}
