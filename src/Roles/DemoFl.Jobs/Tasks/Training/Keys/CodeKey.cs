using DemoFl.Coordinator.Storage;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>The job key <c>code</c>: a folder of training code, which nodes run if their owners approve it.</summary>
internal static class CodeKey
{
    public const string Key = "code";

    public static readonly JobSetting<string> Setting = JobSetting.Text(
        Key,
        QueryKey.None,
        "none, FOLDER",
        "a folder with the script train.py or with trainer.py, or for task functions with sites.py or sites.R, which each node runs once "
            + "its owner has approved it",
        text => (text == QueryKey.None ? text : HomePath.Locate(text), text)
    );

    public static readonly JobVariant Variant = new(Key, Key, Trains, $"model={TrainingPlan.ExternalModel} evaluate=false");

    public static readonly JobContradiction Rule = new(
        [Key, "task", "model", "start", "epsilon", "unit"],
        "code is for jobs that use trainers or site functions, and with epsilon requires unit owner",
        Objection
    );

    public static bool IsSetIn(IReadOnlyDictionary<string, string> texts) => JobInput.NamedBy(texts).Any(n => n.Input == JobInput.Code);

    /// <summary>Reads the job's code; null if it has none.</summary>
    /// <exception cref="InvalidDataException">The code breaks a rule, or is for another task.</exception>
    public static CodeArchive? Of(JobValues values)
    {
        var code = IsSetIn(values.Texts) ? CodeArchive.Load(values.Get(Setting)) : null;
        return (code?.HasFunctions, values.Task.IsDriven) switch
        {
            (false, true) => throw new InvalidDataException(
                $"The code has {code!.Entry}, which makes it training code, and task is functions. "
                    + $"Set code to a folder with {CodeArchive.PythonFunctions} or {CodeArchive.RFunctions}, and without that file."
            ),
            (true, false) => throw new InvalidDataException(
                $"The code has site functions in {code!.Entry}, and task is {values.Task.Name}. "
                    + $"Open the job from a driver, or name the training code {CodeArchive.Script} or {CodeArchive.Trainer}."
            ),
            _ => code,
        };
    }

    public static Job Apply(Job job, JobValues values)
    {
        if (Of(values) is not { } code)
        {
            return job;
        }

        string runtime = RuntimeKey.Of(values);
        string text = $"{job.Text} code-sha256={code.Hash}" + (runtime is "" ? "" : $" runtime={runtime}");
        job = job with { Text = text, Description = job.Description with { Code = code, Runtime = runtime } };
        if (CodeTable.Of(values) is not { } table)
        {
            return job;
        }

        table.Bind();
        string terms = table.ToJson();
        return job with
        {
            Text = $"{job.Text} table-sha256={Hash256.Of(System.Text.Encoding.UTF8.GetBytes(terms))}",
            Description = job.Description with { Plan = terms },
        };
    }

    /// <summary>Whether a job trains with its own code.</summary>
    public static bool Trains(IReadOnlyDictionary<string, string> texts) =>
        IsSetIn(texts) && texts.GetValueOrDefault(TaskRegistry.Key, TaskRegistry.Default.Name) == TaskRegistry.Default.Name;

    private static string? Objection(JobValues values) =>
        values switch
        {
            _ when !IsSetIn(values.Texts) || values.Task.IsDriven => null,
            _ when !values.Task.NeedsTrainers(values) => "code is set, but this task or model uses no trainer. Leave one of them out.",
            { Task.HasModel: true, Start: StartModel.Random } =>
                "code is set, and start is not. Submit the job with --sample-data PATH, or set start to a rehearsal's start.safetensors.",
            { IsPrivate: true, Unit: PrivacyUnit.Record } =>
                "code is set, and no node can check that it clips each record's gradient. Set unit to owner, or leave epsilon out.",
            _ => null,
        };
}
