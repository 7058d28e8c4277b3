namespace DemoFl.Jobs;

/// <summary>Groups the job keys by task or topic for the reference. Every key belongs to exactly one group.</summary>
internal static class JobTopics
{
    /// <summary>The groups of training keys: title, page in the manual, and keys.</summary>
    public static readonly (string Title, string Page, IEnumerable<JobSetting> Settings)[] Training =
    [
        ("Training", "guides/jobs.md", Named("model start rounds seed fraction partition")),
        ("Tables", "guides/schemas.md", Named("schema loss class-weights standardize")),
        ("Local training", "guides/jobs.md", Named("epochs batch lr momentum weight-decay proximal config")),
        ("Averaging", "guides/averaging.md", Named("averaging max-samples clip clip-min clip-max server-optimizer server-lr strategy")),
        ("Linear models", "guides/linear-models.md", Named("solver")),
        (
            "Evaluation and stopping",
            "guides/evaluation.md",
            Named("evaluate evaluate-every metrics best-by patience stop-accuracy stop-loss")
        ),
        ("Differential privacy", "guides/differential-privacy.md", PrivateJob.Settings),
        ("Robust aggregation", "guides/robust-aggregation.md", Named("rule")),
        ("Compression", "guides/compression.md", Named("ring compress")),
    ];

    public static readonly (string Title, string Page, IEnumerable<JobSetting> Settings)[] All =
    [
        ("Every task", "guides/jobs.md", Named("task level data parties processes")),
        .. Training,
        ("Boosted trees", "guides/trees.md", TreesModel.Settings),
        ("Filters and cohorts", "guides/cohorts.md", CohortKeys.Settings),
        .. TaskRegistry.Queries.Select(task => ($"Task {task.Name}", task.Guide, task.Settings.AsEnumerable())),
        ("Ledger", "guides/ledger.md", LedgerLayout.Settings),
        ("Sites and queue", "operate/job-queue.md", QueueKeys.Settings),
        ("Secure aggregation", "concepts/threat-model.md", Named("layout k-min leaders hybrid-keys")),
        ("Leaders", "concepts/how-it-works.md", Named("mode election intersect tenure on-leader-lost heartbeat missed-beats")),
        ("Deadlines", "concepts/how-it-works.md", Named("election-window key-deadline upload-deadline close-deadline")),
    ];

    private static IEnumerable<JobSetting> Named(string keys) =>
        keys.Split(' ').SelectMany(key => JobSettings.All.Where(s => s.Key == key));
}
