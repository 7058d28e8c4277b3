using DemoFl.Coordinator.Definitions;
using DemoFl.Learning;

namespace DemoFl.Relay;

/// <summary>A job definition: the parameter layout, the initial model and the run's rules.</summary>
/// <param name="Text">The job in canonical text: a resumed run must have been started with the same.</param>
/// <param name="Parameters">The named tensors; d is their length.</param>
/// <param name="Start">W_0, d values.</param>
/// <param name="Rules">The protocol's rules; the run id is filled in from the run folder.</param>
/// <param name="Model">The embedded model that the parameters belong to; null when only the nodes' own trainers know it.</param>
/// <param name="HeldOut">Held-out examples for evaluating every committed model, or null. Requires a model.</param>
internal sealed record Job(
    string Text,
    ParameterLayout Parameters,
    ReadOnlyMemory<float> Start,
    CoordinatorRules Rules,
    Model? Model = null,
    Dataset? HeldOut = null
)
{
    private static readonly TaskTraits TrainingTraits = new(Declarations.Training, HasModel: true, RunsBetweenRounds: false);

    /// <summary>The task of a non-training job; null for training.</summary>
    public IRoundSubject? Subject { get; init; }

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

    /// <summary>The task that issues round requests and processes the aggregates.</summary>
    public IRoundSubject About => Definition.CreateRounds();

    /// <summary>The job for a run in which one user holds all the data.</summary>
    internal Job ForLocalRun() => this with { Subject = Subject?.ForLocalRun() };

    /// <summary>The job as its hosts see it. It is derived at each call, because <c>with</c> can replace any public member.</summary>
    internal RunDefinition Definition
    {
        get
        {
            if (Subject is null)
            {
                return new TrainingDefinition(this)
                {
                    Task = Traits,
                    Rules = Rules,
                    Ended = Ended,
                };
            }

            var begin = Begin ?? new SubjectState(Blob.CopyOf(Start.Span));
            var rounds = Submission.GivenKeys is { } keys ? Subject.WithGivenKeys(keys) : Subject;
            return new SumsDefinition(rounds, begin, Parameters.Length)
            {
                Task = Traits,
                Rules = Rules,
                Ended = Ended,
            };
        }
    }

    /// <summary>Set from the task registry; a job that a program builds itself has those of training.</summary>
    internal TaskTraits Traits { private get; init; } = TrainingTraits;

    /// <inheritdoc cref="RunDefinition.Ended"/>
    internal NextStep.End? Ended { private get; init; }

    /// <inheritdoc cref="JobDescription"/>
    internal JobDescription Description { get; init; } = new();

    /// <summary>The author's request. A queue fills in its number, name and readers.</summary>
    internal Submission Submission { get; init; } = new();

    /// <summary>
    /// Whether the sums are exact functions of the parties' rows: under L-BFGS, and with a trainer that is a solver, as for a convex
    /// scikit-learn estimator. Such a trainer marks all its tensors as buffers.
    /// </summary>
    internal bool IsExactFit
    {
        get
        {
            if (Rules.Options is { IsLbfgs: true })
            {
                return true;
            }

            bool averagesAllExactly = Rules is { Options.IsExact: true, Fraction: 1 };
            bool isSolver = Parameters.Buffers.Names.Count == Parameters.Tensors.Count;
            return averagesAllExactly && isSolver;
        }
    }

    /// <summary>Whether <see cref="HeldOut"/> is read from a path, which may hold other examples after a restart.</summary>
    internal bool HasTestFile { get; init; }

    /// <inheritdoc cref="TableRun.Level"/>
    internal Privacy.ProtectionLevel? PreparationLevel { get; init; }

    /// <summary>Checkpoint metadata, apart from the round number.</summary>
    public IReadOnlyDictionary<string, string> Facts
    {
        get
        {
            var facts = new Dictionary<string, string>(Parameters.Buffers.Metadata);
            facts["model"] = Rules.Training.Model;
            if (Table is not null)
            {
                facts[TableTask.Fact] = Table.Text;
            }

            return facts;
        }
    }

    /// <summary>The job for nodes with their own data, about which the synthetic images of the default <c>data</c> say nothing.</summary>
    /// <param name="givenKeys">The keys that the author has set; null if unknown.</param>
    internal Job WithoutDefaultTestSet(IEnumerable<string>? givenKeys)
    {
        if (HeldOut is null || HasTestFile || givenKeys is null || givenKeys.Contains("data"))
        {
            return this;
        }

        var options = Rules.Options is { } own ? own with { PartiesEvaluate = true } : null;
        return this with { HeldOut = null, Rules = Rules with { Options = options } };
    }

    /// <summary>Creates a non-training job.</summary>
    /// <param name="text">The job in canonical text.</param>
    /// <param name="subject">The task.</param>
    /// <param name="begin">The task's initial state.</param>
    /// <param name="longestAnswer">Maximum number of values in a party's answer.</param>
    /// <param name="rules">The protocol's rules. Their training settings are ignored, except the model name.</param>
    public static Job Of(string text, IRoundSubject subject, SubjectState begin, int longestAnswer, CoordinatorRules rules)
    {
        // Every announcement lists tensors, from which a node takes the size of its buffers.
        var layout = new ParameterLayout([new TensorShape("answer", [longestAnswer])]);
        return new Job(text, layout, Start: default, rules) { Subject = subject, Begin = begin };
    }

    /// <summary>Creates a job that trains an embedded model, initialised from <paramref name="seed"/>.</summary>
    public static Job Of(string text, Model model, ulong seed, CoordinatorRules rules, Dataset? heldOut = null) =>
        new(text, model.Layout, model.Initialise(seed), rules, model, heldOut);
}
