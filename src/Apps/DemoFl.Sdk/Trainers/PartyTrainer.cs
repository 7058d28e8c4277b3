using DemoFl.Learning;

namespace DemoFl.Sdk;

/// <summary>A job, as a trainer checks it.</summary>
/// <param name="Tensors">The tensors that it averages.</param>
/// <param name="FrozenFingerprint">The start file's fingerprint of the weights that it leaves out, or empty.</param>
/// <param name="HasEpsilon">Whether the server must not learn of anything that may derive from the owner's data.</param>
/// <param name="CallKind">The kind of its main calls.</param>
internal sealed record OfferedJob(TensorShape[] Tensors, string FrozenFingerprint, bool HasEpsilon, TrainerCallKind CallKind);

/// <summary>The user's side of a party that trains.</summary>
internal abstract class PartyTrainer
{
    /// <summary>The number of earlier runs whose state a trainer keeps.</summary>
    public const int KeptRuns = 4;

    public abstract bool Evaluates { get; }

    /// <inheritdoc cref="Party.TakesTurns"/>
    public bool TakesTurns { get; set; }

    /// <summary>The initial model of a local run whose job has none, or null.</summary>
    public virtual ModelWeights? Start() => null;

    /// <summary>Whether <see cref="Start"/> would give the final model of an earlier job.</summary>
    public virtual bool HoldsResult() => false;

    /// <summary>The reason why the trainer cannot do a job, or null.</summary>
    public abstract string? Objection(OfferedJob job);

    public abstract RoundSummary Train(ModelWeights weights, RoundPlan plan);

    public abstract RoundSummary Evaluate(ModelWeights weights, RoundPlan plan);

    /// <summary>Takes a job's final model.</summary>
    public virtual void Load(ModelWeights model) { }
}

internal sealed class FunctionTrainer(
    Func<ModelWeights, RoundPlan, RoundSummary>? train,
    Func<ModelWeights, RoundPlan, RoundSummary>? evaluate,
    ParameterLayout? shapes
) : PartyTrainer
{
    public override bool Evaluates => evaluate is not null;

    public override string? Objection(OfferedJob job)
    {
        if (train is null && job.CallKind == TrainerCallKind.Train)
        {
            return "the job trains, and this party only evaluates; set task to evaluate, or give the party a training function";
        }

        if (shapes is null || ByName(shapes.Tensors).SameAs(ByName(job.Tensors), out string difference))
        {
            return null;
        }

        return $"its shapes are not the job's: {difference} (here the party, there the job)";
    }

    public override RoundSummary Train(ModelWeights weights, RoundPlan plan) => train!(weights, plan);

    public override RoundSummary Evaluate(ModelWeights weights, RoundPlan plan) => evaluate!(weights, plan);

    private static ParameterLayout ByName(IEnumerable<TensorShape> tensors) => new(tensors.OrderBy(t => t.Name, StringComparer.Ordinal));
}
