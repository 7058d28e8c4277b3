using DemoFl.Coordinator.Definitions;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Rounds;

namespace DemoFl.Jobs;

/// <summary>Federated training of a built-in model or of the owners' own.</summary>
internal class TrainingTask : JobTask
{
    public override string Name => Declarations.Training;

    /// <summary>In the order in which they apply. A rule wraps the finished training, so it comes last.</summary>
    public override IReadOnlyList<KeyGroup> Groups =>
        [
            ModelKeys.Group,
            TableKeys.Group,
            LocalTrainingKeys.Group,
            AveragingKey.Group,
            ServerStepKeys.Group,
            SolverKey.Group,
            EvaluationKeys.Group,
            PrivateJob.Group,
            CompressKey.Group,
            RuleKey.Group,
        ];

    /// <summary>None: a node's trainer answers.</summary>
    public override IEnumerable<PartyHandler> Handlers => [];

    public override bool NeedsTables => false;

    /// <summary>The keys of training, apart from the given ones. A new key is thus refused wherever it is not known to work.</summary>
    public static IEnumerable<string> KeysExcept(string allowed) => new TrainingTask().Keys.Except(allowed.Split(", "));

    public override bool NeedsTrainers(JobValues values) => values.Model == TrainingPlan.ExternalModel;

    public override bool GoesOnWithoutSome(JobValues values) => values.Rule.Groups == 0 && values.Selected() > values.KMin;

    public override string? ConsentFor(JobValues values) => null;

    public override Declaration DeclarationOf(JobValues values) =>
        values switch
        {
            { IsPrivate: true, Model: TrainingPlan.ExternalModel } => TrainingDeclarations.PrivateTrainer,
            { IsPrivate: true } => TrainingDeclarations.Private,
            { Rule.Groups: > 0 } => TrainingDeclarations.Groups,
            { IsLbfgs: true } => TrainingDeclarations.Linear,
            _ => TrainingDeclarations.Averaging,
        };

    /// <summary>Without sampling, the number of rounds does not matter.</summary>
    public override PrivacySpending? CostOf(JobValues values) =>
        values.IsPrivate && PrivateTrainerJob.Samples(values)
            ? GaussianRounds.Cost(PrivateJob.NoiseOf(values, findsMiddles: false), values.Rounds)
            : base.CostOf(values);

    public override string? LevelObjection(JobValues values)
    {
        if (base.LevelObjection(values) is { } objection)
        {
            return objection;
        }

        if (values.NamedLevel() is { } level and not ProtectionLevel.Dp && !values.PreparesTable)
        {
            return values.HasSchema
                ? $"level is {level.Name()}, which does not cover what a job's code does with its table. Leave level out."
                : $"level is {level.Name()}, which in training covers the preparation of tables. Set schema, or leave level out.";
        }

        return null;
    }

    public override IEnumerable<(string Key, string? Path)> ServerResources(JobValues values)
    {
        // Only a built-in model is evaluated on the server.
        if (!NeedsTrainers(values) && values.Data.Split(':')[0] != "generated")
        {
            yield return ("data", Datasets.PlaceOf(values.Data));
        }

        if (values.Strategy is not null)
        {
            yield return ("strategy", null);
        }
    }

    public override IEnumerable<Diagnostic> Diagnostics(JobValues values) =>
        [.. base.Diagnostics(values), .. PrivateJob.Warnings(values), .. MetricNames.NotesOnAreas(values.Metrics)];

    public override ModelOrigin? OriginOf(JobValues values, V1.JobEntry job) =>
        DeclarationOf(values) is { TrainsWeights: true, Protection: not Protection.Dp } ? TrainingOrigin.Of(values, job) : null;

    public override Job Create(JobValues values)
    {
        var made = Groups.Aggregate(TrainingJob.Of(values), (job, group) => group.Apply(job, values));
        TrainingJob.RequireUsableSums(made);
        return made;
    }

    public override IRunPlan Plan(JobValues values, string folder, int? olderCheckpoints)
    {
        if (values.IsPrivate)
        {
            // Whether the schema says enough, and leaders can draw so much noise.
            Create(values);
        }

        // A single party keeps everything, whatever the scheme.
        var (data, model) = JobFactory.Load(values);
        int[] examples =
            values.Parties == 1
                ? [data.Train.Count]
                : [.. Partitioner.Split(data.Train, values.Partition, values.Parties, values.Seed).Select(part => part.Length)];
        return new RunPlan(values, data, model, examples, folder, olderCheckpoints);
    }

    public override string Describe(JobValues values) => $"{Name}, model {values.Model}";
}
