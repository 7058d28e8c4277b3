using DemoFl.Ledger;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>Job keys and validation for <c>layout: ledger</c>.</summary>
internal static class LedgerLayout
{
    /// <summary>The value of <c>layout</c>.</summary>
    public const string Name = "ledger";

    private const int MaxParties = 1_000;

    /// <summary>The keys of other groups that apply to a ledger, besides <c>layout</c> and <c>model</c>.</summary>
    private const string Allowed = "data, schema, partition, parties, rounds, lr, rule, seed, epsilon, stop-accuracy, stop-loss";

    public static readonly JobSetting<double> RoundEpsilon = Number(
            "epsilon-round",
            0,
            0,
            1_000,
            "ledger: differential privacy epsilon per example and round, which adds up over rounds; 0 for no noise"
        ),
        ExampleClip = Number("example-clip", 1, 0.000_001, 1_000_000, "ledger: clipping norm of each example's gradient");
    public static readonly JobSetting<WriterRule> Writers = Patterned<WriterRule>(
        "writers",
        "turns",
        WriterRule.Range,
        $"^({WriterRule.Pattern})$",
        "ledger: consensus; turns: parties propose blocks round-robin and vote (Tendermint); work: proof of work, with a block "
            + "every SECONDS on average",
        text => WriterRule.Parse(text) is { } rule ? (rule, rule.ToString()) : null
    );
    public static readonly JobSetting<bool> Pseudonyms = Flag(
        "pseudonyms",
        false,
        "ledger: give each party a fresh pseudonym in every block, so that the stored blocks do not link its vectors by name"
    );
    public static readonly JobSetting<int> Garbage = Integer(
            "garbage",
            0,
            0,
            MaxParties,
            "ledger: number of parties that send only noise, to test robustness"
        ),
        Liars = Integer("liars", 0, 0, MaxParties, "ledger: number of Byzantine parties that write invalid blocks, to test robustness");

    public static readonly KeyGroup Group = new(
        "Ledger",
        "guides/ledger.md",
        [RoundEpsilon, ExampleClip, Writers, Pseudonyms, Garbage, Liars, .. LedgerKeys.Settings]
    )
    {
        Variants = [JobVariant.Of("layout", Name, "model=softmax rounds=200 lr=0.02 rule=nearest")],
        Rules =
        [
            new(
                ["layout", "model"],
                "layout ledger requires model softmax or mlp, at most one of epsilon and epsilon-round, and liars below a third of "
                    + $"parties; of the other keys, only {Allowed} apply",
                Objection
            ),
            new(["layout"], "the keys of the ledger require layout ledger", ObjectionOfOthers),
        ],
    };

    private static IEnumerable<string> Keys => Group.Settings.Select(setting => setting.Key);

    /// <summary>Validates a ledger job; null if it is valid or not a ledger job.</summary>
    private static string? Objection(JobValues values)
    {
        if (!values.IsLedger)
        {
            return null;
        }

        if (new LedgerKeys(values).Hidden is null)
        {
            return $"model is {values.Model}, and a ledger trains softmax or mlp:UNITS. Set one of them.";
        }

        var unusedKeys = JobSettings.All.Select(s => s.Key).Except([.. Keys, "layout", "model", .. Allowed.Split(", ")]);
        if (values.FirstChanged(unusedKeys) is { } odd)
        {
            return $"{odd} is set, but does not apply to a ledger. {AdviceFor(odd)}.";
        }

        if (values.Parties > MaxParties)
        {
            return $"parties is {values.Parties}, and a ledger has {MaxParties} parties at most. Lower parties.";
        }

        if (values.Garbage > values.Parties)
        {
            return $"garbage is {values.Garbage}, more than the {values.Parties} parties. Lower it.";
        }

        if (3 * values.Liars >= values.Parties && values.Liars > 0)
        {
            return $"liars is {values.Liars} of {values.Parties} parties, and more than two thirds must be honest for any block. "
                + "Lower liars.";
        }

        return new LedgerKeys(values).Objection;
    }

    private static string AdviceFor(string key) =>
        key switch
        {
            "batch" => "Set mini-batch instead",
            "weight-decay" => "Set l2-penalty instead",
            _ => "Leave it out",
        };

    /// <summary>The error for ledger keys in a non-ledger job, or null.</summary>
    private static string? ObjectionOfOthers(JobValues values) =>
        !values.IsLedger && values.FirstChanged(Keys) is { } odd
            ? $"{odd} is set, which only a ledger has, and layout is {values.Delivery.Name}. Leave it out, or set layout to ledger."
            : null;
}
