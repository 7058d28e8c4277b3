namespace DemoFl.Protocol;

/// <summary>The local training settings that external trainers receive in a differentially private run.</summary>
/// <param name="Epochs">Local epochs per round.</param>
/// <param name="BatchSize">Examples per local step.</param>
/// <param name="LearningRate">The local learning rate.</param>
/// <param name="Momentum">The local optimiser's momentum.</param>
/// <param name="WeightDecay">The local optimiser's weight decay.</param>
/// <param name="Proximal">FedProx's mu; 0 for none.</param>
internal sealed record TrainerPlan(int Epochs, int BatchSize, double LearningRate, double Momentum, double WeightDecay, double Proximal)
{
    /// <summary>The job's <c>config</c> as a JSON object, or empty.</summary>
    public string Config { get; init; } = "";

    internal CanonicalWriter AddTo(CanonicalWriter writer) =>
        writer.Int32(Epochs).Int32(BatchSize).Double(LearningRate).Double(Momentum).Double(WeightDecay).Double(Proximal).Text(Config);
}
