using DemoFl.Node.Trainers;
using DemoFl.Wire.Connections;

namespace DemoFl.Hosting.Simulations;

/// <summary>The options that only a simulation has.</summary>
internal sealed record SimulationOptions
{
    /// <inheritdoc cref="Learning.Direct.RoundDriver.Dropout"/>
    public double Dropout { get; init; }

    /// <summary>The process that holds the parties' trainers and takes their calls in batches; null for none.</summary>
    public TrainerAddress? TrainerHost { get; init; }

    /// <summary>The trainers that are objects of this process, by party; null for none.</summary>
    public IReadOnlyDictionary<string, IInProcessTrainer>? OwnTrainers { get; init; }
}
