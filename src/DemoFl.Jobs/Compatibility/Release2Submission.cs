namespace DemoFl.Jobs;

/// <summary>A server of release 2 infers training and trees from the model, and rejects the key <c>task</c>.</summary>
internal static class Release2Submission
{
    /// <summary>The keys that the job sets, in a form that every server reads.</summary>
    public static Dictionary<string, string> SettingsOf(JobValues values)
    {
        var settings = values.Given.ToDictionary();
        if (values.Task is TrainingTask or TreesTask && settings.Remove(TaskRegistry.Key))
        {
            settings[ModelKeys.Model.Key] = values.Model;
        }

        return settings;
    }

    /// <summary>The task of stored settings, which may name only a model.</summary>
    public static JobTask TaskOf(IReadOnlyDictionary<string, string> settings) =>
        TaskRegistry.Find(settings.GetValueOrDefault(TaskRegistry.Key) ?? settings.GetValueOrDefault(ModelKeys.Model.Key))
        ?? TaskRegistry.Default;
}
