using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Rounds;

namespace DemoFl.Jobs;

/// <summary>Builds a runnable job from its settings, loading its data and any initial model. Thread-safe.</summary>
internal static class JobFactory
{
    /// <summary>Builds the job for nodes with their own data, which the synthetic images of the default <c>data</c> do not fit.</summary>
    /// <inheritdoc cref="Make(JobValues)" path="/exception"/>
    public static Job MakeForSites(JobValues values)
    {
        var job = Make(RuleKey.RequireOwnRootData(values)).WithoutDefaultTestSet(values.Given.Keys);
        if (!values.HasBegun)
        {
            RequirePublicBounds(job.Description.Diagnostics);
        }

        return job;
    }

    /// <summary>Refuses a new job at real sites whose epsilon would not hold. A local run and one that has begun only warn.</summary>
    /// <exception cref="SettingsException">The job's diagnostics say that its bounds were drafted from an owner's rows.</exception>
    public static void RequirePublicBounds(IEnumerable<Diagnostic> ofJob)
    {
        if (DraftedBoundsIn(ofJob) is { } objection)
        {
            throw new SettingsException(objection);
        }
    }

    /// <summary>Builds the job, of any task, for <c>Server.StartAsync</c>.</summary>
    /// <exception cref="FormatException">
    /// The model or dataset is unknown, or model, dataset and initial model do not match. May be a <see cref="SettingsException"/>.
    /// </exception>
    /// <exception cref="InvalidDataException">The dataset or initial model is malformed.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static Job Make(JobValues values) =>
        CommonKeys.TooManyNodes(values) is { } objection ? throw new SettingsException(objection) : MakeForSimulation(values);

    /// <summary>Builds the job for any number of parties.</summary>
    /// <inheritdoc cref="Make(JobValues)" path="/exception"/>
    public static Job MakeForSimulation(JobValues values)
    {
        values = ProjectKeys.WithCohort(SubmittedExpressions.Apply(StartDefaults.Apply(values)));
        var task = values.Task;
        var job = task.Create(values);
        job = CodeKey.Apply(job, values);
        job = PartyLossKey.Apply(job, values);
        var expressions = new JobExpressions(values);
        var resources = job.HeldOut is null ? [] : task.ServerResources(values);
        job = job with
        {
            Settings = values.Texts,
            HasTestFile = resources.Any(resource => resource.Path is not null),
            Submission = new() { GivenKeys = [.. values.Given.Keys] },
            Traits = new(task.Name, task.HasModel, task.RunsBetweenRounds)
            {
                IsBuiltIn = true,
                HasShortRounds = task.HasShortRounds,
                IsDriven = task.IsDriven,
            },
            Description = QueueKeys.Apply(job.Description, values) with
            {
                Diagnostics = [.. task.Diagnostics(values), .. expressions.Diagnostics, .. job.Description.Diagnostics],
            },
        };
        var description = job.Description;
        job = job with { Description = description with { Objection = description.Objection ?? DraftedBoundsIn(description.Diagnostics) } };
        return ProjectKeys.Apply(job, values);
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
        var rules = RoundRules.Of(values, longestAnswer);
        var job = Job.Of(
            $"{values.Identity} subject={subject.Name} begin-sha256={begin.Hash}",
            subject,
            begin,
            longestAnswer,
            rules with
            {
                Rounds = rounds,
                MaxConsecutiveAborts = attempts,
                EndsAtRefusal = values.Task.EndsAtRefusal,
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
            RuleKey.RootExamples(data?.Test);
        }

        if (data is null)
        {
            throw new SettingsException(
                $"schema is set, and data is {values.Data}, which is not a table. "
                    + "Set data to the path of a table, or let each owner start a node with a file of its own."
            );
        }

        return (data, model);
    }

    private static string? DraftedBoundsIn(IEnumerable<Diagnostic> diagnostics) =>
        diagnostics.FirstOrDefault(found => found.Code == TableCodes.BoundsDrafted.Name)?.Text;
}
