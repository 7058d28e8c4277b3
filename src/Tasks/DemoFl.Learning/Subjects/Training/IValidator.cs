using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Implemented by a trainer that can answer evaluation rounds. Never called while the trainer trains.</summary>
internal interface IValidator
{
    /// <summary>Whether the party has validation data. Without, it declines evaluation rounds.</summary>
    bool HasValidationData { get; }

    /// <summary>Evaluates the global model on the party's validation data.</summary>
    Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation);
}
