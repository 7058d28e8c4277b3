using DemoFl.Learning;

namespace DemoFl.Relay;

/// <summary>A job definition: the parameter layout, the initial model and the run's rules.</summary>
/// <param name="Text">The job in canonical text: a resumed run must have been started with the same.</param>
/// <param name="Parameters">The named tensors; d is their length.</param>
/// <param name="Start">W_0, d values.</param>
/// <param name="Rules">The protocol's rules; the run id is filled in from the run folder.</param>
/// <param name="Model">The embedded model that the parameters belong to; null when only the nodes' own trainers know it.</param>
/// <param name="HeldOut">Held-out examples for evaluating every committed model, or null. Requires a model.</param>
public sealed record Job(
    string Text,
    ParameterLayout Parameters,
    ReadOnlyMemory<float> Start,
    CoordinatorRules Rules,
    Model? Model = null,
    Dataset? HeldOut = null
)
{
    /// <summary>The task of a non-training job; null for training.</summary>
    public IRoundSubject? Subject { get; init; }

    /// <summary>The value of the job key <c>task</c>.</summary>
    internal string TaskName { get; init; } = "training";

    /// <summary>Whether the result is a model. Otherwise it is tables.</summary>
    internal bool HasModel { get; init; } = true;

    /// <summary>Sentences about the job's settings, which the coordinator reports as the run begins.</summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Whether the job is so short that a service runs it between two rounds of another.</summary>
    internal bool RunsBetweenRounds { get; init; }

    /// <summary>Whether the state between rounds is a vector of weights. Otherwise it is bytes that only the task reads.</summary>
    internal bool HasWeights => Subject is null;

    /// <summary>Whether a party that joins late still counts. Other jobs would leave its rows out for good.</summary>
    internal bool TakesLatecomers => HasWeights && Rules.Groups == 0;

    /// <summary>The job's number in a service's queue; 0 elsewhere.</summary>
    internal uint Number { get; init; }

    /// <summary>The name given at submission, or empty.</summary>
    internal string Name { get; init; } = "";

    /// <summary>The name of the submitter's token, or empty.</summary>
    internal string Author { get; init; } = "";

    /// <summary>The author's explanation for data owners, or empty.</summary>
    internal string Purpose { get; init; } = "";

    /// <summary>The name of the dataset that each node uses; empty for its unnamed one.</summary>
    internal string Dataset { get; init; } = "";

    /// <summary>The names of the nodes that may join; empty for any.</summary>
    internal IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>The study plan that is announced for the owners' approval; empty if the job has none.</summary>
    internal string Plan { get; init; } = "";

    /// <summary>The time that a queued job may wait for its parties; zero for no limit.</summary>
    internal TimeSpan GatherDeadline { get; init; }

    /// <summary>The initial state of a non-training job.</summary>
    public SubjectState? Begin { get; init; }

    /// <summary>The tabular task and its columns; null unless the data is a table with named columns.</summary>
    public TableTask? Table { get; init; }

    /// <summary>Whether data owners jointly evaluate the final model on their held-out rows.</summary>
    public bool IsJudgedByOwners { get; init; } = true;

    /// <summary>Wraps the training task in a robust aggregation rule; null for the mean.</summary>
    public Func<IRoundSubject, IRoundSubject>? Rule { get; init; }

    /// <summary>A custom strategy for the server step and party selection; null for the one in the rules.</summary>
    public IStrategy? Strategy { get; init; }

    /// <summary>The job's settings by key, for the run report.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>The keys that the job's author set explicitly; null if unknown.</summary>
    internal IReadOnlyList<string>? GivenKeys { get; init; }

    /// <summary>The hash of the start model, if it came from a file.</summary>
    internal Hash256? StartHash { get; init; }

    /// <summary>The task that issues round requests and processes the aggregates.</summary>
    public IRoundSubject About =>
        Subject
        ?? (
            Rules.Noise is { Plan: not null } ? new PrivateTrainerRun(Rules, Parameters)
            : Rules.Noise is not null ? new PrivateTraining(Rules, Model!, HeldOut)
            : Rule is null ? AboutAverages
            : Rule(AboutAverages)
        );

    /// <summary>The declaration of the job's main rounds.</summary>
    internal Declaration Declaration =>
        Subject is not null || Rules.Noise is not null ? Declarations.Of(Subject?.Name, Rules.Noise)
        : Rules.Groups > 0 ? TrainingDeclarations.Groups
        : Rules.Options is { IsLbfgs: true } ? TrainingDeclarations.Linear
        : TrainingDeclarations.Averaging;

    /// <summary>The job keys by which the next model differs from the exact mean of all parties' models.</summary>
    internal IEnumerable<string> AveragingKeys
    {
        get
        {
            string? inexact =
                Rules.Noise is not null ? "epsilon"
                : Rule is not null || Rules.Groups > 0 ? "rule"
                : Rules.Options is not { IsExact: false } ? null
                : Rules.Encoding.IsRotated ? "compress"
                : Settings.GetValueOrDefault("ring") == "16" ? "ring"
                : "averaging";
            string?[] keys =
            [
                inexact,
                Rules.Fraction < 1 ? "fraction" : null,
                Strategy is not null ? "strategy" : null,
                Settings.GetValueOrDefault("server-optimizer", "none") != "none" ? "server-optimizer" : null,
            ];
            return keys.OfType<string>();
        }
    }

    /// <inheritdoc cref="TableRun.Level"/>
    internal Privacy.ProtectionLevel? PreparationLevel { get; init; }

    private IRoundSubject AboutAverages =>
        Table is { IsAgreed: true }
            ? new TableRun(Rules, Table, Model!, HeldOut, IsJudgedByOwners) { Strategy = Strategy, Level = PreparationLevel }
            : new TrainingRun(Rules, Model, HeldOut) { Strategy = Strategy, Tensors = Parameters };

    /// <summary>Checkpoint metadata, apart from the round number.</summary>
    public IReadOnlyDictionary<string, string> Facts
    {
        get
        {
            var facts = new Dictionary<string, string>(Parameters.Buffers.Metadata) { ["model"] = Rules.Training.Model };
            if (Table is not null)
            {
                facts[TableTask.Fact] = Table.Text;
            }

            return facts;
        }
    }

    /// <summary>Creates a non-training job.</summary>
    /// <param name="text">The job in canonical text.</param>
    /// <param name="subject">The task.</param>
    /// <param name="begin">The task's initial state.</param>
    /// <param name="longestAnswer">Maximum number of values in a party's answer.</param>
    /// <param name="rules">The protocol's rules. Their training settings are ignored, except the model name.</param>
    public static Job Of(string text, IRoundSubject subject, SubjectState begin, int longestAnswer, CoordinatorRules rules) =>
        new(text, new ParameterLayout([new TensorShape("answer", [longestAnswer])]), default, rules) { Subject = subject, Begin = begin };

    /// <summary>Creates a job that trains an embedded model, initialised from <paramref name="seed"/>.</summary>
    public static Job Of(string text, Model model, ulong seed, CoordinatorRules rules, Dataset? heldOut = null) =>
        new(text, model.Layout, model.Initialise(seed), rules, model, heldOut);
}
