namespace DemoFl.Jobs;

/// <summary>
/// The defaults that the reference and the schema list. Writing a listed default never changes a job, so a key is listed as unset where its
/// value is computed, or where its mere presence has an effect. The reader does not use this class.
/// </summary>
internal static class ListedDefaults
{
    public const string Unset = "unset";

    public static readonly IReadOnlyList<UnsetKeys> Cases =
    [
        .. new JobSetting[] { AveragingKey.MaxSamples, AveragingKey.Clip, AveragingKey.ClipMin, AveragingKey.ClipMax }.Select(bound =>
            Always(bound, $"writing any value selects clipped averaging, which otherwise uses {bound.Default}")
        ),
        .. new[] { DeadlineKeys.Upload, DeadlineKeys.Close }.Select(deadline =>
            Always(deadline, $"if unset, it follows progress from {deadline.Default} up; writing any value fixes the deadlines")
        ),
        Always(DeadlineKeys.Election, $"if unset, {DeadlineKeys.Election.Default} on a server, and shorter in a local run"),
        Always(ModelKeys.Seed, $"if unset, {ModelKeys.Seed.Default} is used, but only a written seed makes a local run repeatable"),
        Always(
            AggregationKeys.KMin,
            $"otherwise {AggregationKeys.KMin.Default} if unset; writing the number of parties makes training wait"
        ),
        Always(
            LedgerLayout.ExampleClip,
            $"if unset, 100 (2 with noise) for the adaptive step, otherwise {LedgerLayout.ExampleClip.Default}"
        ),
        Always(LedgerKeys.Penalty, "if unset, 1 (5 for mlp) divided by the number of data holders for the adaptive step, otherwise 0"),
        new(
            LedgerLayout.Name,
            ["lr"],
            "in a ledger, an unset lr is 1 (0.2 for mlp) for the adaptive step, otherwise 0.02; "
                + "writing any value makes sqrt the default step"
        ),
        new("linear", [.. SolverKey.ChoosingKeys], "a linear model with a schema defaults to solver lbfgs only while this key is unset"),
        new("trainer", ["lr", "batch", "momentum"], "a trainer's own value, from its start file, applies while this key is unset"),
        new(
            "own parties",
            ["parties", "data", "model", "start", "evaluate"],
            "a local run with --party or --trainer chooses the value that suits those parties"
        ),
        new("sites", ["parties"], "a job that names its sites waits for that many parties"),
        new("clipped", ["averaging"], "a job with a key that needs clipped averaging gets it"),
        new("fixed deadlines", ["deadline-cap"], "a job that writes upload-deadline or close-deadline has no cap"),
    ];

    /// <summary>The default of a job without any variant; null if no value is the same as leaving the key out.</summary>
    public static string? Of(JobSetting setting) => CasesOf(setting).Any(unset => unset.Label is null) ? null : setting.Default;

    /// <summary>The default followed by its exceptions, in Markdown.</summary>
    public static string Cell(JobSetting setting)
    {
        var values = VariantsOf(setting).Select(other => $" ({other.Variant.Label}: `{other.Default}`)");
        var unsets = CasesOf(setting).Where(unset => unset.Label is not null).Select(unset => $" ({unset.Label}: {Unset})");
        return (Of(setting) is { } usual ? $"`{usual}`" : Unset) + string.Concat(values.Concat(unsets));
    }

    /// <summary>The key's meaning, and the effect of leaving it out if it has no default.</summary>
    public static string Meaning(JobSetting setting) =>
        setting.Meaning + string.Concat(CasesOf(setting).Where(unset => unset.Label is null).Select(unset => $"; {unset.Effect}"));

    /// <summary>The meaning with every exception to the default, in plain text.</summary>
    public static string Explained(this JobSetting setting)
    {
        var values = VariantsOf(setting).Select(other => $"with {other.Variant.Condition} the default is {other.Default}");
        return string.Join("; ", [setting.Meaning, .. values, .. CasesOf(setting).Select(unset => unset.Effect)]);
    }

    private static UnsetKeys Always(JobSetting setting, string effect) => new(null, [setting.Key], effect);

    private static IEnumerable<UnsetKeys> CasesOf(JobSetting setting) => Cases.Where(unset => unset.Keys.Contains(setting.Key));

    private static IEnumerable<(JobVariant Variant, string Default)> VariantsOf(JobSetting setting) =>
        setting.OtherDefaults().Where(other => CasesOf(setting).All(unset => unset.Label != other.Variant.Label));

    /// <summary>Keys that have no default to write in some kind of job.</summary>
    /// <param name="Label">That kind's short name in the reference; null for every job.</param>
    /// <param name="Keys">The keys.</param>
    /// <param name="Effect">The effect of leaving one out, as a clause.</param>
    internal sealed record UnsetKeys(string? Label, string[] Keys, string Effect);
}
