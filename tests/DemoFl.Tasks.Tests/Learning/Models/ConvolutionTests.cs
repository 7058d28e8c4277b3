namespace DemoFl.Learning.Tests.Models;

/// <summary>Checks every value of the forward and backward pass against the definition. Small integers sum exactly in any order.</summary>
[Slow]
public sealed unsafe class ConvolutionTests
{
    private const int Examples = 3,
        Filters = 64;

    [Theory]
    [InlineData(1, 6, 5, false)]
    [InlineData(3, 5, 17, true)]
    [InlineData(32, 1, 1, false)]
    [InlineData(32, 2, 3, true)]
    [InlineData(32, 7, 15, false)]
    [InlineData(64, 4, 5, true)]
    public void Passes_AnyShape_AreTheDefinitions(int channels, int height, int width, bool accumulate)
    {
        var layer = new ConvolutionLayer("conv", channels, Filters, height, width);
        var random = new SeededRandom(1);
        var weightCount = Filters * channels * 25;
        var parameters = Drawn(weightCount + Filters);
        var gradient = Drawn(weightCount + Filters);
        var input = Drawn(Examples * layer.InputLength);
        var inputGradient = Drawn(Examples * layer.InputLength);
        var output = Drawn(Examples * layer.OutputLength);
        var outputGradient = Drawn(Examples * layer.OutputLength);
        var scratch = new AlignedBuffer(layer.ScratchLength(Examples));
        var expectedOutput = new float[output.Length];
        var expectedByInput = new float[input.Length];
        var expectedByWeights = accumulate ? gradient.Span.ToArray() : new float[gradient.Length];
        for (var at = 0; at < output.Length; at++)
        {
            var (pixel, filter) = Math.DivRem(at, Filters);
            expectedOutput[at] = parameters.Span[weightCount + filter];
            expectedByWeights[weightCount + filter] += outputGradient.Span[at];
            for (var weight = filter * channels * 25; weight < (filter + 1) * channels * 25; weight++)
            {
                int channel = weight / 25 % channels;
                int down = (weight / 5 % 5) - 2;
                int right = (weight % 5) - 2;
                if ((uint)((pixel / width % height) + down) >= height || (uint)((pixel % width) + right) >= width)
                    continue;
                var seen = ((pixel + (down * width) + right) * channels) + channel;
                expectedOutput[at] += parameters.Span[weight] * input.Span[seen];
                expectedByWeights[weight] += outputGradient.Span[at] * input.Span[seen];
                expectedByInput[seen] += outputGradient.Span[at] * parameters.Span[weight];
            }
        }

        var pass = new LayerPass
        {
            Examples = Examples,
            Parameters = parameters.Pointer,
            Gradient = gradient.Pointer,
            Accumulate = accumulate,
            Input = input.Pointer,
            Output = output.Pointer,
            OutputGradient = outputGradient.Pointer,
            InputGradient = channels < 32 ? null : inputGradient.Pointer,
            Scratch = scratch.Pointer,
            Team = new Team(),
        };
        layer.Forward(pass);
        layer.Backward(pass);

        Assert.Equal(expectedOutput, output.Span.ToArray());
        Assert.Equal(expectedByWeights, gradient.Span.ToArray());
        if (pass.InputGradient != null)
            Assert.Equal(expectedByInput, inputGradient.Span.ToArray());
        GC.KeepAlive(new[] { parameters, input, outputGradient, scratch });

        AlignedBuffer Drawn(int length)
        {
            var buffer = new AlignedBuffer(length);
            foreach (ref var value in buffer.Span)
                value = random.NextBelow(5) - 2;
            return buffer;
        }
    }
}
