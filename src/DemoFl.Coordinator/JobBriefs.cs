namespace DemoFl.Coordinator;

/// <summary>Describes a job to data owners.</summary>
internal static class JobBriefs
{
    /// <summary>These name files and processes of the server.</summary>
    private static readonly string[] ServerKeys = ["data", "schema", "start", "strategy"];

    public static V1.JobBrief Of(Job job, bool withSettings)
    {
        var settings = job.Settings.Where(s => withSettings && !ServerKeys.Contains(s.Key)).Select(s => $"{s.Key}={s.Value}");
        return new V1.JobBrief
        {
            Number = job.Number,
            Name = job.Name,
            Task = job.TaskName,
            Author = job.Author,
            Purpose = job.Purpose,
            Dataset = job.Dataset,
            Declaration = job.Declaration.Subject,
            Settings = { settings.Order(StringComparer.Ordinal) },
        };
    }
}
