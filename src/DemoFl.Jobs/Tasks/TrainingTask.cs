using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>Federated training of a built-in model or of the owners' own.</summary>
internal sealed class TrainingTask : JobTask
{
    public override string Name => "training";

    public override IReadOnlyList<JobSetting> Settings => [.. JobTopics.Training.SelectMany(topic => topic.Settings)];

    public override IReadOnlyList<string> SharedKeys => [CohortKeys.Where];

    /// <summary>None: a node's trainer answers.</summary>
    public override IEnumerable<PartyHandler> Handlers => [];

    public override string? ConsentFor(JobValues values) => null;

    public override Job Create(JobValues values) => JobFactory.Training(values);
}
