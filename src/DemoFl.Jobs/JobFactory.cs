using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Sharing;

namespace DemoFl.Jobs;

/// <summary>Builds a runnable job from its settings, loading its data and any initial model. Thread-safe.</summary>
public static class JobFactory
{
    /// <summary>Failed rounds allowed before the run drops a group.</summary>
    private const int GroupAttempts = 5;

    /// <summary>Builds the job, of any task, for <c>Server.StartAsync</c>.</summary>
    /// <exception cref="FormatException">
    /// The model or dataset is unknown, or model, dataset and initial model do not match. May be a <see cref="SettingsException"/>.
    /// </exception>
    /// <exception cref="InvalidDataException">The dataset or initial model is malformed.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static Job Make(JobValues values) =>
        QueueKeys.Apply(values.Task.Create(values), values) with
        {
            Settings = values.Texts,
            TaskName = values.Task.Name,
            IsQuery = values.Task is QueryTask,
        };

    internal static Job Training(JobValues values)
    {
        if (values.IsLedger)
        {
            throw new SettingsException("layout is ledger, which has no server. `demofl run` runs all its parties on this machine.");
        }

        var start = StartModel.Of(values);
        string text = start is null ? values.Identity : $"{values.Identity} start-sha256={start.Sha256}";
        if (values.Model == TrainingPlan.ExternalModel)
        {
            // The server knows only an external model's tensors.
            var external = new Job(text, start!.Layout, start.Values, Rules(values, start.Layout.Length));
            return WithRule(values.IsPrivate ? PrivateTrainerJob.Apply(external, values) : external, values);
        }

        // The test set gives the input shape even if evaluation is off.
        var (model, data, table) = JobModel.Load(values);
        var (rules, heldOut) = (Rules(values, model.Layout.Length), values.Evaluate && data?.Test is { Count: > 0 } test ? test : null);
        if (table is { IsAgreed: true })
        {
            text = $"{text} table-sha256={table.Hash}";
            rules = rules with
            {
                PreparationRounds = start is null ? table.PreparationRounds : 0,
                Training = rules.Training with { Table = table.Hash },
            };
        }

        float[] first = start?.ArrangedFor(model)
            ?? (values.IsPrivate ? PrivateTraining.Start(model, values.Seed) : model.Initialise(values.Seed));
        if (values.IsPrivate)
        {
            // A pretrained model keeps its preprocessing constants, because its weights depend on them.
            bool isNewOfTables = table is { IsAgreed: true } && start is null;
            (rules, string more) = PrivateJob.Apply(values, rules, findsMiddles: isNewOfTables);
            (text, first) = (text + more, isNewOfTables ? PrivateJob.Prepared(table!, model, first) : first);
        }

        return WithRule(
            new Job(text, model.Layout, first, rules, model, heldOut) { Table = table, PreparationLevel = values.NamedLevel() },
            values
        );
    }

    /// <summary>Builds a non-training job.</summary>
    /// <param name="values">The job's settings; training settings are ignored.</param>
    /// <param name="subject">The task.</param>
    /// <param name="begin">The task's initial state.</param>
    /// <param name="longestAnswer">Maximum number of values in a party's answer.</param>
    /// <param name="rounds">Number of rounds that the task needs.</param>
    /// <param name="title">Display name.</param>
    /// <param name="attempts">
    /// Consecutive aborted rounds before the run fails. Keep it low if every party is required and refusals are permanent.
    /// </param>
    public static Job Make(
        JobValues values,
        IRoundSubject subject,
        SubjectState begin,
        int longestAnswer,
        int rounds,
        string title,
        int attempts = 20
    )
    {
        var rules = Rules(values, longestAnswer);
        var job = Job.Of(
            $"{values.Identity} subject={subject.Name} begin-sha256={begin.Hash}",
            subject,
            begin,
            longestAnswer,
            rules with
            {
                Rounds = rounds,
                MaxConsecutiveAborts = attempts,
                Training = rules.Training with { Model = title },
            }
        );
        return job with { Settings = values.Texts };
    }

    /// <summary>
    /// Loads a job's data and embedded model without running it, and checks that they match each other and the initial model.
    /// </summary>
    /// <inheritdoc cref="Make(JobValues)" path="/exception"/>
    public static (TrainTest Data, Model Model) Load(JobValues values)
    {
        var (model, data, _) = JobModel.Load(values);
        StartModel.Of(values)?.ArrangedFor(model);
        if (values.Rule.IsTrusting)
        {
            RootExamples(data?.Test);
        }

        return data is null
            ? throw new SettingsException(
                $"schema is set, and data is {values.Data}, which is not a table. Set data to the path of a table, or let each owner start a node with a file of its own."
            )
            : (data, model);
    }

    /// <summary>The held-out examples from which FLTrust draws its root dataset.</summary>
    private static Dataset RootExamples(Dataset? heldOut) =>
        heldOut is { Count: >= 2 }
            ? heldOut
            : throw new SettingsException(
                "rule is fltrust, and the server has no test examples for its root dataset. Set data to a set that has some."
            );

    private static Job WithRule(Job job, JobValues values)
    {
        if (!values.IsPrivate)
        {
            var options = EvaluationKeys.OptionsOf(values, job.Parameters.Tensors.Count, serverEvaluates: job.HeldOut is not null);
            options = values is { Ring: 32, Delivery.HasLeaders: true }
                ? options with
                {
                    Wide = WideTensorChoice.Of(job.Parameters),
                }
                : options;
            job = job with { Rules = job.Rules with { Options = options } };
        }

        if (values.Strategy is { } address)
        {
            job = job with { Strategy = new ExternalStrategy(address, values.Model, job.Parameters, values.CloseDeadline) };
        }

        if (values.Rule.Groups > 0)
        {
            return job with
            {
                Rule = training => new GroupedTraining(training, job.Rules, values.PartyDeadline) { Tensors = job.Parameters },
            };
        }

        if (values.Rule.IsTrusting)
        {
            var (trusted, rest) = TrustedSet.From(
                job.Rules.Training.Model,
                job.Parameters.Length,
                RootExamples(job.HeldOut),
                values.Seed,
                job.Table
            );
            return job with { HeldOut = rest, Rule = training => new RuledTraining(training, trusted) };
        }

        return values.Rule.IsMean ? job : job with { Rule = training => new RuledTraining(training, values.Rule.OfVectors) };
    }

    private static CoordinatorRules Rules(JobValues values, int dimension)
    {
        // With groups the clip is fixed: a Byzantine party could move an adaptive clip by misreporting.
        bool isGrouped = values.Rule.Groups > 0;
        var encoding = new EncodingRules(
            values.ValueBits,
            values.Clip,
            values.MaxSamples,
            Lanes.LossFractionBits,
            isGrouped ? values.Clip : values.ClipMin,
            isGrouped ? values.Clip : values.ClipMax
        )
        {
            IsRotated = values.Compress > 0,
        };
        var training = new TrainingPlan(
            JobModel.SpecOf(values),
            dimension,
            values.Epochs,
            values.Batch,
            values.LearningRate,
            values.Momentum,
            values.WeightDecay,
            values.Seed,
            values.Proximal,
            Step(values)
        );
        var target = values is { StopAccuracy: 0, StopLoss: 0 }
            ? null
            : new StopTarget(Wanted(values.StopAccuracy), Wanted(values.StopLoss));
        return new CoordinatorRules(
            default,
            values.Leaders,
            values.Election,
            values.ElectionWindow,
            values.KeyDeadline,
            values.Parties,
            values.Fraction,
            values.KMin,
            values.Layout,
            encoding,
            training,
            values.UploadDeadline,
            values.CloseDeadline,
            values.Rounds,
            Target: target,
            Standardize: values.Standardize,
            MaxConsecutiveAborts: isGrouped ? GroupAttempts : 20
        )
        {
            Groups = values.Rule.Groups,
            HybridKeys = values.HybridKeys,
            Care = new LeaderCare(values.Heartbeat, values.MissedBeats, values.OnLeaderLost, values.Tenure, values.LeadersIntersect),
        };
    }

    private static ServerStep Step(JobValues values)
    {
        var step = values.ServerStep;
        return step.Method == ServerMethod.None
            ? default
            : step with
            {
                LearningRate = values.ServerLearningRate > 0 ? values.ServerLearningRate : ServerStepText.UsualLearningRate(step.Method),
            };
    }

    private static double? Wanted(double target) => target > 0 ? target : null;
}
