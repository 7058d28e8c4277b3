using DemoFl.Learning;

namespace DemoFl.Node;

/// <summary>What a federation trains, as its server announces it.</summary>
/// <param name="Model">The model, as the job names it.</param>
/// <param name="Input">The shape of one example.</param>
/// <param name="Classes">The number of classes.</param>
/// <param name="Tensors">W's tensors, in the order in which they lie in the vector.</param>
/// <param name="Layout">How updates reach the sum.</param>
/// <param name="Leaders">N_l.</param>
/// <param name="KMin">k_min.</param>
internal sealed record JobTerms(string Model, InputShape Input, int Classes, ParameterLayout Tensors, Layout Layout, int Leaders, int KMin)
{
    /// <summary>What the layout means.</summary>
    public Delivery Delivery => Delivery.Of(Layout);

    /// <summary>d.</summary>
    public int Dimension => Tensors.Length;

    /// <summary>What the rounds are about, where that is not training: then they ask for <see cref="Dimension"/> values at most. Null where it is.</summary>
    public string? Subject { get; init; }

    /// <summary>Whether the rounds carry a vector of weights, which the node's trainer updates.</summary>
    internal bool HasWeights => Subject is null;

    /// <summary>The name of the job's rounds, for messages.</summary>
    internal string Label => Subject ?? Declarations.Training;

    /// <summary>The declaration of the job's main rounds.</summary>
    internal Declaration Declaration => Subject is null ? Declarations.OfTraining(Noise) : Declarations.OfSubject(Subject);

    /// <summary>What is learned from tables, and which columns they have; null where the server does not say.</summary>
    public TableTask? Table { get; init; }

    /// <summary>The job key <c>where</c> of training and trees, or null.</summary>
    internal string? Filter => Table?.FilterText;

    /// <summary>The study plan as the server wrote it; empty if the job has none.</summary>
    internal string Plan { get; init; } = "";

    /// <summary>What makes training differentially private; null where it is not.</summary>
    public NoiseTerms? Noise { get; init; }

    /// <summary>Whether each party has the same group in every round, and a sum needs all of it.</summary>
    internal bool HasFixedParties { get; init; }

    /// <summary>Whether there may be several such groups. Otherwise all parties are one.</summary>
    internal bool HasGroups { get; init; }

    /// <summary>The job keys by which the next model differs from the exact mean of all parties' models.</summary>
    internal ValueList<string> AveragingKeys { get; init; }

    /// <summary>Whether a round may have only some of the job's sites.</summary>
    internal bool SamplesParties => AveragingKeys.Any(key => key is "fraction" or "rule");

    /// <summary>The run that the node joins; null before a join.</summary>
    internal RunId? Run { get; init; }

    /// <summary>The job keys that the job sets explicitly; null if the server does not say.</summary>
    internal ValueList<string>? GivenKeys { get; init; }

    /// <summary>The hash of the job's own code in hex, or empty.</summary>
    internal string CodeSha256 { get; init; } = "";

    /// <summary>The name of the runtime for that code; empty for the default one.</summary>
    internal string Runtime { get; init; } = "";

    /// <summary>The digest of the code, the dataset and the selection from it; null if the job has no code.</summary>
    internal Hash256? CodeTerms { get; init; }

    /// <summary>The hash of the start model in hex, or empty.</summary>
    internal string StartSha256 { get; init; } = "";

    /// <summary>Whether the start model is known to be the result of a training round.</summary>
    internal bool StartIsTrained { get; init; }

    /// <summary>The start file's fingerprint of frozen weights, or empty.</summary>
    internal string FrozenFingerprint { get; init; } = "";

    /// <summary>The kind of the job's main calls to a trainer. Under differential privacy per record, training means gradients.</summary>
    internal TrainerCallKind CallKind
    {
        get => field == TrainerCallKind.Train && Noise?.Unit == PrivacyUnit.Record ? TrainerCallKind.Gradients : field;
        init;
    }

    /// <summary>For a trainer: whether its evaluation must give each example's scores.</summary>
    internal bool WantsScores { get; init; }

    /// <summary>If deadlines follow progress, the least time that uploads get; null for fixed deadlines.</summary>
    internal TimeSpan? LeastUploadTime { get; init; }
}

/// <summary>Trains one party's update. One call at a time.</summary>
internal interface ITrainer
{
    /// <summary>Says what keeps this trainer from doing the job, or null. Asked at every join, unless it is training for that job.</summary>
    Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation);

    /// <summary>
    /// Trains in place: <paramref name="parameters"/> is W_t on entry and W_i on return. In a stage before training, the party's own statistics of its
    /// columns take the place of those in W_t, and nothing else changes.
    /// </summary>
    /// <exception cref="TrainerException">A trainer of the owner's did not deliver.</exception>
    Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation);
}
