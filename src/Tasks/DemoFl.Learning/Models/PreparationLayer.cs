using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>
/// The frozen preprocessing layer: imputes a missing x (NaN), then computes y = (x - center) * scale per column. Its constants come from
/// the parties' aggregated sums. They are followed by the target's center and scale, which decode regression outputs.
/// </summary>
internal sealed unsafe class PreparationLayer(int length) : Layer(length, length)
{
    /// <summary>The target's center and scale.</summary>
    private const int TargetLength = 2;

    public override ImmutableArray<TensorShape> Tensors { get; } =
    [
        new TensorShape("preparation.center", [length]),
        new TensorShape("preparation.scale", [length]),
        new TensorShape("preparation.fill", [length]),
        new TensorShape("preparation.target", [TargetLength]),
    ];

    public override bool IsTrained => false;

    /// <summary>The layer's parameter count.</summary>
    public static int LengthFor(int inputs) => (3 * inputs) + TargetLength;

    /// <summary>Splits the layer's slice of a parameter vector into its tensors.</summary>
    public static void Split(
        Span<float> parameters,
        out Span<float> centers,
        out Span<float> scales,
        out Span<float> fills,
        out Span<float> target
    )
    {
        int length = (parameters.Length - TargetLength) / 3;
        centers = parameters[..length];
        scales = parameters.Slice(length, length);
        fills = parameters.Slice(2 * length, length);
        target = parameters[(3 * length)..];
    }

    /// <summary>Initialises to the identity, until the constants are computed.</summary>
    public override void Initialise(Span<float> parameters, SeededRandom random)
    {
        Split(parameters[..LengthFor(InputLength)], out var centers, out var scales, out var fills, out var target);
        centers.Clear();
        scales.Fill(1);
        fills.Clear();
        target[0] = 0;
        target[1] = 1;
    }

    /// <summary>No gradient is needed: neither this layer nor anything before it is trained.</summary>
    public override void Backward(in LayerPass pass) { }

    protected override void Forward(in LayerPass pass, in Part part)
    {
        Split(new Span<float>(pass.Parameters, LengthFor(InputLength)), out var centers, out var scales, out var fills, out _);
        var (begin, end) = part.Of(pass.Examples);
        for (nint example = begin; example < end; example++)
        {
            var input = new ReadOnlySpan<float>(pass.Input + (example * InputLength), InputLength);
            var output = new Span<float>(pass.Output + (example * InputLength), InputLength);
            for (int column = 0; column < input.Length; column++)
            {
                float value = float.IsNaN(input[column]) ? fills[column] : input[column];
                output[column] = (value - centers[column]) * scales[column];
            }
        }
    }

    protected override void Backward(in LayerPass pass, in Part part) { }
}
