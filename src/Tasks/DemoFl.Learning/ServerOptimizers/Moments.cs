using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>A server optimiser's state between two rounds, with its hash. Immutable.</summary>
internal sealed class Moments
{
    /// <summary>Takes ownership of the array, which must not be modified afterwards.</summary>
    public Moments(ParameterLayout layout, float[] values)
        : this(layout, new Blob(values)) { }

    internal Moments(ParameterLayout layout, Blob values) => (Layout, Blob, Hash) = (layout, values, values.Hash);

    /// <summary>The state's tensor layout.</summary>
    public ParameterLayout Layout { get; }

    /// <summary>The hash of the float32 bytes.</summary>
    public Hash256 Hash { get; }

    /// <summary>The state's values.</summary>
    public ReadOnlySpan<float> Values => Blob.Values.Span;

    internal Blob Blob { get; }

    /// <summary>A plan's server optimiser, or null in plain federated averaging.</summary>
    public static ServerOptimizer? OptimizerOf(ServerStep step) =>
        step.Method == ServerMethod.None
            ? null
            : new ServerOptimizer((ServerOptimizerKind)step.Method, step.LearningRate, step.Beta1, step.Beta2, step.Tau);

    /// <summary>The state before the first round, or null without an optimiser.</summary>
    public static Moments? Begin(ServerStep step, ParameterLayout parameters) =>
        OptimizerOf(step) is { } optimizer
            ? new Moments(optimizer.StateLayout(parameters), optimizer.InitialState(parameters.Length))
            : null;

    /// <summary>How many values an optimiser keeps for each parameter.</summary>
    internal static int PerParameter(ServerMethod method) =>
        method switch
        {
            ServerMethod.None => 0,
            ServerMethod.Momentum => 1,
            _ => 2,
        };
}
