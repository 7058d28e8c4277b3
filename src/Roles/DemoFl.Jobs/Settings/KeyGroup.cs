using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>The job keys of one topic, with all that follows from them.</summary>
/// <param name="Title">The heading in the reference.</param>
/// <param name="Page">The topic's page in the manual.</param>
/// <param name="Settings">The keys.</param>
internal sealed record KeyGroup(string Title, string Page, IReadOnlyList<JobSetting> Settings)
{
    /// <summary>A sentence for the reference, or null.</summary>
    public string? Note { get; init; }

    /// <summary>Checked for a job of any task.</summary>
    public IReadOnlyList<JobContradiction> Rules { get; init; } = [];

    public IReadOnlyList<JobVariant> Variants { get; init; } = [];

    /// <summary>Defaults that are computed from a job's other values, after those of all variants. They are stored with a run.</summary>
    public Func<JobValues, (string Key, string Text)[]> Derive { get; init; } = _ => [];

    /// <summary>Puts the keys into effect in a job of the group's task.</summary>
    public Func<Job, JobValues, Job> Apply { get; init; } = (job, _) => job;
}
