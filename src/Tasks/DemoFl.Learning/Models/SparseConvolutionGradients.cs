using static DemoFl.Learning.ConvolutionShape;

namespace DemoFl.Learning;

/// <summary>
/// The backward pass of a many-channel convolution. The following pooling layer passes a gradient to at most one pixel in four, so both
/// products skip zeros. Weights and their gradient are packed as [filter][ky][kx][channel], so that a kernel row has the layout of the
/// image window that it covers.
/// </summary>
internal sealed unsafe class SparseConvolutionGradients
{
    private readonly ConvolutionShape _shape;
    private readonly int[] _windowOfPixel,
        _weightsOfFilter;
    private readonly PartialWork<LayerPass> _byWeights,
        _byInput;

    public SparseConvolutionGradients(ConvolutionShape shape)
    {
        _shape = shape;
        _windowOfPixel =
        [
            .. Enumerable
                .Range(0, shape.Pixels)
                .Select(pixel => (pixel / shape.Width * shape.PaddedRow) + (pixel % shape.Width * shape.Channels)),
        ];
        _weightsOfFilter = [.. Enumerable.Range(0, shape.Filters).Select(filter => filter * shape.FilterLength)];
        _byWeights = AddByWeights;
        _byInput = WriteByInput;
    }

    /// <summary>Whether the window length is a multiple of the <see cref="SparseRow"/> kernel's width.</summary>
    public static bool Suit(ConvolutionShape shape) => shape.Window % SparseRow.Columns == 0;

    /// <summary>Computes the weight gradient and, if requested, the input gradient.</summary>
    /// <param name="pass">The pass; its scratch holds space for the weights, followed by the padded inputs.</param>
    public void Compute(in LayerPass pass)
    {
        if (pass.Accumulate)
            TransposeFilters(pass.Gradient, pass.Scratch, _shape.Channels, Taps);
        else
            new Span<float>(pass.Scratch, _shape.WeightCount).Clear();
        pass.Team.Run(pass, _byWeights, _shape.Filters);
        TransposeFilters(pass.Scratch, pass.Gradient, Taps, _shape.Channels);
        if (pass.InputGradient == null)
            return;
        TransposeFilters(pass.Parameters, pass.Scratch, _shape.Channels, Taps);
        pass.Team.Run(pass, _byInput, pass.Examples);
    }

    /// <summary>Transposes each filter's [rows x columns].</summary>
    private void TransposeFilters(float* from, float* to, int rows, int columns)
    {
        foreach (var filter in _weightsOfFilter)
            Transposition.Copy(new Matrix(from + filter, rows, columns), new Matrix(to + filter, columns, rows));
    }

    /// <summary>Weight gradients of a range of filters: the gradient-weighted sum of input windows over all examples.</summary>
    private void AddByWeights(in LayerPass pass, in Part part)
    {
        var shape = _shape;
        var (begin, end) = part.Of(shape.Filters);
        var room = (SparseRow.Entry*)part.Memory.Scratch(shape.Pixels * SparseRow.EntryLength);
        for (nint example = 0; example < pass.Examples; example++)
        {
            var padded = pass.Scratch + shape.WeightCount + (example * shape.PaddedLength);
            var outputGradient = pass.OutputGradient + (example * shape.Pixels * shape.Filters);
            for (var filter = begin; filter < end; filter++)
            {
                var pixels = SparseRow.Of(outputGradient + filter, shape.Filters, _windowOfPixel, room);
                var gradient = pass.Scratch + _weightsOfFilter[filter];
                for (var ky = 0; ky < Kernel; ky++)
                    pixels.AddProduct(padded + (ky * shape.PaddedRow), gradient + (ky * shape.Window), shape.Window, Simd.Widest);
            }
        }
    }

    /// <summary>Input gradients of a range of examples: each output pixel scatters its filters' weights into its input windows.</summary>
    private void WriteByInput(in LayerPass pass, in Part part)
    {
        var shape = _shape;
        var (begin, end) = part.Of(pass.Examples);
        var rowsLength = shape.Pixels * sizeof(SparseRow) / sizeof(float);
        var padded = part.Memory.Scratch(checked(shape.PaddedLength + rowsLength + (shape.Pixels * shape.Filters * SparseRow.EntryLength)));
        var filters = (SparseRow*)(padded + shape.PaddedLength);
        for (nint example = begin; example < end; example++)
        {
            var outputGradient = pass.OutputGradient + (example * shape.Pixels * shape.Filters);
            var room = (SparseRow.Entry*)(filters + shape.Pixels);
            for (nint pixel = 0; pixel < shape.Pixels; room = filters[pixel++].End)
                filters[pixel] = SparseRow.Of(outputGradient + (pixel * shape.Filters), 1, _weightsOfFilter, room);

            new Span<float>(padded, shape.PaddedLength).Clear();
            for (var ky = 0; ky < Kernel; ky++)
                AddKernelRow(filters, pass.Scratch + (ky * shape.Window), padded + (ky * shape.PaddedRow), ky);
            shape.Unpad(padded, pass.InputGradient + (example * shape.Pixels * shape.Channels));
        }
    }

    /// <summary>Processes one kernel row for all pixels, so that its weights stay in the L1 cache.</summary>
    private void AddKernelRow(SparseRow* filters, float* weights, float* padded, int ky)
    {
        var shape = _shape;
        for (var y = 0; y < shape.Height; y++)
        {
            if (!shape.IsInside(y + ky))
                continue;
            for (var pixel = y * shape.Width; pixel < (y + 1) * shape.Width; pixel++)
                filters[pixel].AddProduct(weights, padded + _windowOfPixel[pixel], shape.Window, Simd.Widest);
        }
    }
}
