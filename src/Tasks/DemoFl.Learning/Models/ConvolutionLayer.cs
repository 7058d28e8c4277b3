using System.Collections.Immutable;
using static DemoFl.Learning.ConvolutionShape;

namespace DemoFl.Learning;

/// <summary>
/// A convolution as <see cref="ConvolutionShape"/> has it; the weights are [out, in, 5, 5] as PyTorch keeps them. The im2col matrix is read in place, its rows overlapping
/// (<see cref="Tile"/> strides).
/// </summary>
internal sealed unsafe class ConvolutionLayer : Layer
{
    private readonly ConvolutionShape _shape;
    private readonly SparseConvolutionGradients? _sparse;

    /// <exception cref="ArgumentException">The number of filters is not a multiple of the tile's 32 columns.</exception>
    public ConvolutionLayer(string name, int channels, int filters, int height, int width)
        : base(channels * height * width, filters * height * width)
    {
        if (filters % Tile.Columns != 0)
            throw new ArgumentException($"{filters} filters are not a multiple of {Tile.Columns}.", nameof(filters));
        _shape = new ConvolutionShape(channels, filters, height, width);
        _sparse = SparseConvolutionGradients.Suit(_shape) ? new SparseConvolutionGradients(_shape) : null;
        Tensors = [new TensorShape($"{name}.weight", [filters, channels, Kernel, Kernel]), new TensorShape($"{name}.bias", [filters])];
    }

    public override ImmutableArray<TensorShape> Tensors { get; }

    public override long Products => (long)_shape.Pixels * _shape.WeightCount;

    // With few channels the gradient by the weights comes in pieces of one kernel row and 32 filters.
    private int GradientPieces => Kernel * (_shape.Filters / Tile.Columns);

    // Scratch: packed weights (or their gradient), padded input images, whose border stays zero.
    public override int ScratchLength(int maxExamples) => checked(_shape.WeightCount + (maxExamples * _shape.PaddedLength));

    public override void Initialise(Span<float> parameters, SeededRandom random)
    {
        InitialiseUniform(parameters[.._shape.WeightCount], _shape.FilterLength, random);
        parameters.Slice(_shape.WeightCount, _shape.Filters).Clear();
    }

    public override void Forward(in LayerPass pass)
    {
        Pack(pass.Parameters, pass.Scratch);
        RunForward(pass, pass.Examples);
    }

    public override void Backward(in LayerPass pass)
    {
        var bias = new Span<float>(pass.Gradient + _shape.WeightCount, _shape.Filters);
        Elementwise.SumRows(pass.OutputGradient, pass.Examples * _shape.Pixels, bias, pass.Accumulate);
        if (_sparse is not null)
        {
            _sparse.Compute(pass);
            return;
        }

        if (pass.InputGradient != null)
            throw new InvalidOperationException($"A convolution of {_shape.Channels} channels cannot pass gradients on; it must come first.");
        new Span<float>(pass.Scratch, _shape.WeightCount).Clear();
        RunBackward(pass, GradientPieces);
        UnpackGradient(pass.Scratch, pass.Gradient, pass.Accumulate);
    }

    protected override void Forward(in LayerPass pass, in Part part)
    {
        var (begin, end) = part.Of(pass.Examples);
        for (nint example = begin; example < end; example++)
        {
            var padded = PaddedInput(pass, example);
            _shape.Pad(pass.Input + (example * InputLength), padded);
            Correlate(padded, pass.Scratch, pass.Parameters + _shape.WeightCount, pass.Output + (example * OutputLength));
        }
    }

    /// <summary>Sums some pieces of the gradient by the weights over all examples.</summary>
    protected override void Backward(in LayerPass pass, in Part part)
    {
        var (begin, end) = part.Of(GradientPieces);
        for (nint example = 0; example < pass.Examples; example++)
        {
            for (var piece = begin; piece < end; piece++)
                AddWeightGradient(PaddedInput(pass, example), pass.OutputGradient + (example * OutputLength), pass.Scratch, piece);
        }
    }

    private float* PaddedInput(in LayerPass pass, nint example) => pass.Scratch + _shape.WeightCount + (example * _shape.PaddedLength);

    /// <summary>Puts into the output [height x width x filters] the padded image correlated with packed weights, and the biases. The kernel row
    /// is the outer loop so that its weights for 32 filters stay in the first-level cache; with few channels all rows fit, and one by one they would be over
    /// before loading and storing the sums has paid.</summary>
    private void Correlate(float* padded, float* packed, float* biases, float* output)
    {
        var (channels, filters, height, width) = _shape;
        var (window, paddedRow) = (_shape.Window, _shape.PaddedRow);
        var kernelRows = channels < Tile.Columns ? Kernel : 1;
        var tiles = RowTiles.Over(width, Simd.Widest);
        for (nint part = 0; part < filters / Tile.Columns * Kernel; part += kernelRows)
        {
            var (column, kernelRow) = (part / Kernel * Tile.Columns, part % Kernel);
            for (nint y = 0; y < height; y++)
            {
                // A row of the border adds nothing.
                if (kernelRows == 1 && !_shape.IsInside(y + kernelRow)) continue;
                var isFirst = kernelRow == 0 || !_shape.IsInside(y + kernelRow - 1);
                nint x = 0;
                for (var i = 0; i < tiles.Count; i++)
                {
                    var pixels = tiles.RowsOf(i);
                    var target = output + (((y * width) + x) * filters) + column;
                    var tile = new Tile
                    {
                        A = padded + ((y + kernelRow) * paddedRow) + (x * channels),
                        ARow = channels,
                        AStep = 1,
                        ASegment = paddedRow,
                        B = packed + (part * window * Tile.Columns),
                        BStep = Tile.Columns,
                        BSegment = window * Tile.Columns,
                        Segments = kernelRows,
                        Run = window,
                        C = target,
                        CRow = filters,
                        Addend = isFirst ? biases + column : target,
                        AddendRow = isFirst ? 0 : filters,
                    };
                    Tile.Multiply(tile, pixels, Simd.Widest);
                    x += pixels;
                }
            }
        }
    }

    /// <summary>
    /// Adds one piece of one image's gradient to packed [5][5 * channels][filters]: the im2col matrix, transposed, times the output gradient.
    /// </summary>
    private void AddWeightGradient(float* padded, float* outputGradient, float* packed, int piece)
    {
        var (channels, filters, height, width) = _shape;
        var tiles = RowTiles.Over(_shape.Window, Simd.Widest);
        var (kernelRow, filter) = (piece % Kernel, (nint)(piece / Kernel * Tile.Columns));
        nint row = 0;
        for (var i = 0; i < tiles.Count; i++)
        {
            var target = packed + (((kernelRow * _shape.Window) + row) * filters) + filter;
            var tile = new Tile
            {
                A = padded + (kernelRow * _shape.PaddedRow) + row,
                ARow = 1,
                AStep = channels,
                ASegment = _shape.PaddedRow,
                B = outputGradient + filter,
                BStep = filters,
                BSegment = (nint)width * filters,
                Segments = height,
                Run = width,
                C = target,
                CRow = filters,
                Addend = target,
                AddendRow = filters,
            };
            Tile.Multiply(tile, tiles.RowsOf(i), Simd.Widest);
            row += tiles.RowsOf(i);
        }
    }

    // [filters / 32][ky][kx][channel][32 filters]
    private void Pack(float* weights, float* packed)
    {
        for (nint first = 0; first < _shape.WeightCount; first += Tile.Columns * _shape.FilterLength)
        {
            for (nint channel = 0; channel < _shape.Channels; channel++)
            {
                Transposition.Copy(
                    new Matrix(weights + first + (channel * Taps), Tile.Columns, Taps, _shape.FilterLength, 1),
                    new Matrix(packed + first + (channel * Tile.Columns), Taps, Tile.Columns, _shape.Channels * Tile.Columns, 1));
            }
        }
    }

    private void UnpackGradient(float* packed, float* gradient, bool accumulate)
    {
        for (nint tap = 0; tap < Taps; tap++)
        {
            for (nint channel = 0; channel < _shape.Channels; channel++)
            {
                for (nint filter = 0; filter < _shape.Filters; filter++)
                {
                    var target = gradient + (filter * _shape.FilterLength) + (channel * Taps) + tap;
                    *target = *packed++ + (accumulate ? *target : 0);
                }
            }
        }
    }
}
