using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Jobs;

/// <summary>A trainer's own hyperparameters, which its start file has as metadata such as <c>job.lr</c>.</summary>
internal static class StartDefaults
{
    /// <summary>A start file may come from anybody, so it sets no key that concerns privacy or names a file.</summary>
    private static readonly JobSetting[] Settings = [LocalTrainingKeys.LearningRate, LocalTrainingKeys.Batch, LocalTrainingKeys.Momentum];

    /// <summary>The job with the start file's value for each key that it leaves out. Those keys then count as set.</summary>
    /// <exception cref="SettingsException">A value is out of range, or conflicts with the job's other keys.</exception>
    public static JobValues Apply(JobValues values) => Apply(values, values.Start);

    /// <summary>The same for a run that resumes with its own copy of the start file.</summary>
    public static JobValues ApplyStored(JobValues values, string folder) => Apply(values, values.WithInputsIn(folder).Start);

    private static JobValues Apply(JobValues values, string start)
    {
        if (values.Model != TrainingPlan.ExternalModel || !File.Exists(start))
        {
            return values;
        }

        var metadata = MetadataOf(start);
        foreach (var setting in Settings)
        {
            if (values.IsGiven(setting.Key) || !metadata.TryGetValue(ModelBuffers.JobKeyPrefix + setting.Key, out string? text))
            {
                continue;
            }

            var changed = values.With(setting, text);
            if (changed is null || JobSettings.Rules.Any(rule => rule.Objection(changed) is not null))
            {
                throw new SettingsException($"start: the {setting.Key} in {start} is not valid for this job. Set that key in the job.");
            }

            values = changed;
        }

        return values;
    }

    private static IReadOnlyDictionary<string, string> MetadataOf(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            return Safetensors.ReadHeader(file).Metadata;
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // StartModel reports this when it reads the whole file.
            return new Dictionary<string, string>();
        }
    }
}
