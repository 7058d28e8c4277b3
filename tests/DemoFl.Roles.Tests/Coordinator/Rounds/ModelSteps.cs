using System.Runtime.InteropServices;
using DemoFl.Coordinator.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Coordinator.Tests;

/// <summary>Model update operations for tests.</summary>
internal static class ModelSteps
{
    /// <summary>A modified copy of the model.</summary>
    public static ModelSnapshot Changed(this ModelSnapshot model, Action<Span<float>> change)
    {
        float[] copy = model.Parameters.ToArray();
        change(copy);
        return new ModelSnapshot(copy);
    }

    /// <summary>Applies a round's aggregate to a model, as a training run does.</summary>
    public static Protocol.RoundTotals Apply(this Aggregate aggregate, RoundSpec spec, float[] model, int parties)
    {
        var step = new TrainingRun(Some.Rules()).Take(StateOf(model), spec, aggregate.Over(parties));
        MemoryMarshal.Cast<byte, float>(step.State.Content.Span).CopyTo(model);
        return step.Totals;
    }

    public static TrainingState StateOf(float[] model, Moments? moments = null) =>
        new(MemoryMarshal.AsBytes(model.AsSpan()).ToArray(), 0, new ClipState(0.5, 0), moments, null);
}
