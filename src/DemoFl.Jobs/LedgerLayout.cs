using DemoFl.Ledger;

namespace DemoFl.Jobs;

/// <summary>Job keys and validation for <c>layout: ledger</c>.</summary>
internal static class LedgerLayout
{
    /// <summary>The value of <c>layout</c>.</summary>
    public const string Name = "ledger";

    private const int MaxParties = 1_000;

    /// <summary>Job keys that apply only to ledgers.</summary>
    public static readonly JobSetting[] Settings =
    [
        .. (
            (JobSetting[])
                [
                    JobSetting.Number(
                        "epsilon-round",
                        0,
                        0,
                        1_000,
                        "ledger: differential privacy epsilon per example and round, which adds up over rounds; 0 for no noise",
                        (v, x) => v.RoundEpsilon = x
                    ),
                    JobSetting.Number("example-clip", 1, 0.000_001, 1_000_000, "ledger: clipping norm of each example's gradient", (v, x) =>
                        v.ExampleClip = x
                    ),
                    JobSetting.Patterned<WriterRule>(
                        "writers",
                        "turns",
                        WriterRule.Range,
                        $"^({WriterRule.Pattern})$",
                        "ledger: consensus; turns: parties propose blocks round-robin and vote (Tendermint); work: proof of work, with a block every SECONDS on average",
                        text => WriterRule.Parse(text) is { } rule ? (rule, rule.ToString()) : null,
                        (v, r) => v.Writers = r
                    ),
                    JobSetting.Choice(
                        "pseudonyms",
                        "false",
                        "ledger: give each party a fresh pseudonym in every block, so that the stored blocks do not link its vectors by name",
                        new SortedDictionary<string, bool>(StringComparer.OrdinalIgnoreCase) { ["true"] = true, ["false"] = false },
                        (v, t) => v.Pseudonyms = t
                    ),
                    JobSetting.Integer(
                        "garbage",
                        0,
                        0,
                        MaxParties,
                        "ledger: number of parties that send only noise, to test robustness",
                        (v, n) => v.Garbage = (int)n
                    ),
                    JobSetting.Integer(
                        "liars",
                        0,
                        0,
                        MaxParties,
                        "ledger: number of Byzantine parties that write invalid blocks, to test robustness",
                        (v, n) => v.Liars = (int)n
                    ),
                    .. LedgerKeys.Settings,
                ]
        ).Select(s => s with { CameLater = true }),
    ];

    /// <summary>General job keys that also apply to ledgers.</summary>
    public static readonly string[] Shared =
    [
        "layout",
        "model",
        "data",
        "schema",
        "partition",
        "parties",
        "rounds",
        "lr",
        "rule",
        "seed",
        "epsilon",
        "stop-accuracy",
        "stop-loss",
    ];

    /// <summary>Validates a ledger job; null if it is valid or not a ledger job.</summary>
    public static string? Objection(JobValues values) =>
        !values.IsLedger ? null
        : new LedgerKeys(values).Hidden is null ? $"model is {values.Model}, and a ledger trains softmax or mlp:UNITS. Set one of them."
        : JobSettings.All.Except(Settings).FirstOrDefault(s => !Shared.Contains(s.Key) && !s.IsDefaultIn(values)) is { } odd
            ? $"{odd.Key} is set, but does not apply to a ledger. {(odd.Key == "batch" ? "Set mini-batch instead" : "Leave it out")}."
        : values.Parties > MaxParties ? $"parties is {values.Parties}, and a ledger has {MaxParties} parties at most. Lower parties."
        : values.Garbage > values.Parties ? $"garbage is {values.Garbage}, more than the {values.Parties} parties. Lower it."
        : 3 * values.Liars >= values.Parties && values.Liars > 0
            ? $"liars is {values.Liars} of {values.Parties} parties, and more than two thirds must be honest for any block. Lower liars."
        : new LedgerKeys(values).Objection;

    /// <summary>The error for ledger keys in a non-ledger job, or null.</summary>
    public static string? ObjectionOfOthers(JobValues values) =>
        !values.IsLedger && Array.Find(Settings, s => !s.IsDefaultIn(values)) is { } odd
            ? $"{odd.Key} is set, which only a ledger has, and layout is {values.Delivery.Name}. Leave it out, or set layout to ledger."
            : null;
}
