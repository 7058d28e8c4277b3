namespace DemoFl.Consent;

/// <summary>One ask of a job, as it is put to the <see cref="Gate"/>. The sections that a job still needs make up its request.</summary>
/// <param name="Place">The place of its decision.</param>
/// <param name="Ask">The ask.</param>
internal sealed record Section(ConsentPlace Place, Ask Ask)
{
    /// <summary>
    /// Whether the job waits until the owner has decided. Otherwise it fails, or goes on if the ask is optional. Either decision on an
    /// optional ask ends the wait.
    /// </summary>
    public bool IsAwaited { get; init; } = !Ask.IsOptional;

    /// <summary>The IDs of other asks in this place whose denial holds for this one too.</summary>
    public string[] Repeats { get; init; } = [];

    /// <summary>The end of the sentence that tells the analyst of the wait, with its punctuation; or empty.</summary>
    public string Cause { get; init; } = "";

    /// <summary>Whether the data has changed since it was described, so that the job may no longer need it; null for never.</summary>
    public Func<bool>? IsOutdated { get; init; }
}
