using DemoFl.Learning;
using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>The job key <c>rule</c>: the robust aggregation rule and its preconditions.</summary>
internal static class RuleKey
{
    private const string Trust = "fltrust";
    private const string Groups = "group-median:";
    private const int MostGroups = 999;

    public static readonly JobSetting<JobRule> Setting = JobSetting.Patterned<JobRule>(
        "rule",
        "mean",
        $"{AggregationRule.Range}, {Trust}, {Groups}GROUPS",
        $"^({AggregationRule.Pattern}|{Trust}|{Groups}([3-9]|[1-9][0-9]{{1,2}}))$",
        "aggregation rule, to limit the effect of poisoned updates; BYZANTINE: number of Byzantine parties tolerated; COUNT: number of updates averaged, just over half by default. "
            + "With layout masked or rotating, which reveal only sums, use mean or group-median",
        text => Parse(text) is { } rule ? (rule, text) : null
    );

    public static readonly KeyGroup Group = new("Robust aggregation", "guides/robust-aggregation.md", [Setting])
    {
        Rules =
        [
            new(
                ["rule", "layout"],
                "rules over individual updates require layout plain or ledger; group-median requires masked or rotating; "
                    + "fltrust requires plain",
                LayoutObjection
            ),
            new(
                ["rule", "parties", "fraction", "k-min"],
                "krum and multi-krum need 2 x BYZANTINE + 3 parties, trimmed-mean 2 x BYZANTINE + 1; "
                    + "group-median needs GROUPS x k-min, and selects all parties every round",
                PartiesObjection
            ),
            new(
                ["rule", "standardize", "schema", "start", "evaluate", "stop-accuracy", "stop-loss"],
                "outside a ledger, a rule other than mean excludes settings that trust every party: standardize is not allowed, "
                    + "schema requires start from a file, and stop-accuracy, stop-loss and fltrust require evaluate",
                OtherWaysObjection
            ),
            new(["rule", "clip-min", "clip-max"], "group-median uses a fixed clip", ClipObjection),
        ],
        Apply = Apply,
    };

    /// <summary>The held-out examples from which FLTrust draws its root dataset.</summary>
    public static Dataset RootExamples(Dataset? heldOut) =>
        heldOut is { Count: >= 2 }
            ? heldOut
            : throw new SettingsException(
                "rule is fltrust, and the server has no test examples for its root dataset. Set data to a set that has some."
            );

    /// <summary>For nodes with their own data, whose updates FLTrust must not weight by the synthetic images of the default.</summary>
    /// <exception cref="SettingsException">The job has that rule, and does not set <c>data</c>.</exception>
    public static JobValues RequireOwnRootData(JobValues values) =>
        values.Rule.IsTrusting && !values.IsGiven(CommonKeys.Data.Key)
            ? throw new SettingsException("rule is fltrust, which needs clean examples at the server. Set data to their file.")
            : values;

    private static Job Apply(Job job, JobValues values)
    {
        if (values.Rule.Groups > 0)
        {
            return job with
            {
                Rule = training => new GroupedTraining(training, job.Rules, values.PartyDeadline) { Tensors = job.Parameters },
            };
        }

        if (values.Rule.IsTrusting)
        {
            var (trusted, rest) = TrustedSet.From(
                job.Rules.Training.Model,
                job.Parameters.Length,
                RootExamples(job.HeldOut),
                values.Seed,
                job.Table
            );
            return job with { HeldOut = rest, Rule = training => new RuledTraining(training, trusted) };
        }

        return values.Rule.IsMean ? job : job with { Rule = training => new RuledTraining(training, values.Rule.OfVectors) };
    }

    /// <summary>Why the aggregation rule conflicts with the aggregation mode, or null.</summary>
    private static string? LayoutObjection(JobValues v)
    {
        if (v.Rule.Groups > 0 && (v.IsLedger || !v.Delivery.HasLeaders))
        {
            return $"rule is {v.Texts[Setting.Key]}, which is for secure aggregation, "
                + $"and layout {v.Texts[AggregationKeys.Mode.Key]} reveals individual updates. Set rule to median.";
        }

        bool needsIndividualUpdates = v.Rule.Groups == 0 && !v.Rule.IsMean;
        if (needsIndividualUpdates && !v.IsLedger && v.Delivery.HasLeaders)
        {
            return $"rule is {v.Texts[Setting.Key]}, which needs individual updates, and layout {v.Delivery.Name} reveals only their sum. "
                + "Set rule to group-median:GROUPS, or layout to plain, which has no privacy.";
        }

        if (v.Rule.IsTrusting && v.IsLedger)
        {
            return "rule is fltrust, which needs a trusted server's root dataset, and a ledger has no server. Use another rule.";
        }

        return null;
    }

    /// <summary>Why there are too few parties for a rule, or null.</summary>
    private static string? PartiesObjection(JobValues v)
    {
        int selected = v.Selected();
        if (v.Rule.Groups > 0 && v.Fraction < 1)
        {
            return $"fraction is {v.Fraction}, and under rule {v.Texts[Setting.Key]} all parties of a group take part. Leave it out.";
        }

        if (v.Rule.Groups * v.KMin > v.Parties)
        {
            return $"rule is {v.Texts[Setting.Key]}, and so many groups of k-min {v.KMin} take {v.Rule.Groups * v.KMin} parties; "
                + $"there are {v.Parties}. Lower GROUPS, or raise parties.";
        }

        if (v.Rule.OfVectors.LeastHolders > selected)
        {
            return $"rule is {v.Texts[Setting.Key]}, which takes {v.Rule.OfVectors.LeastHolders} parties, and there are {selected}. "
                + "Lower its number, or raise parties.";
        }

        return null;
    }

    /// <summary>The error for a setting that lets a Byzantine party bypass the aggregation rule, or null.</summary>
    private static string? OtherWaysObjection(JobValues v)
    {
        if (v.Rule.IsMean || v.IsLedger)
        {
            return null;
        }

        if (v.Standardize)
        {
            return "standardize is true, but a Byzantine party could poison the column statistics. Leave it out, "
                + "or scale the columns beforehand.";
        }

        if (v.HasSchema && v.Start == StartModel.Random)
        {
            return "schema is set, but a Byzantine party could poison the preprocessing statistics. "
                + "Set start to a model of an earlier run, which includes them.";
        }

        if (!v.Evaluate && v.Rule.IsTrusting)
        {
            return "rule is fltrust, which draws its root dataset from the test examples, and evaluate is false. Set evaluate to true.";
        }

        if (!v.Evaluate && (v.StopAccuracy > 0 || v.StopLoss > 0))
        {
            return "evaluate is false, so one party's reported metrics could end the run. Set evaluate to true, "
                + "or leave stop-accuracy and stop-loss out.";
        }

        return null;
    }

    /// <summary>The error for adaptive clipping with the group median, or null.</summary>
    private static string? ClipObjection(JobValues v) =>
        v.Rule.Groups > 0 && v.FirstChanged(AveragingKey.ClipMin.Key, AveragingKey.ClipMax.Key) is { } key
            ? $"{key} is set, and under rule {v.Texts[Setting.Key]} clip is fixed, since a Byzantine party could move it. Leave it out."
            : null;

    private static JobRule? Parse(string text)
    {
        var mean = new JobRule(new AggregationRule(RuleKind.Mean, 0));
        if (text == Trust)
        {
            return mean with { IsTrusting = true };
        }

        if (!text.StartsWith(Groups, StringComparison.Ordinal))
        {
            return AggregationRule.Parse(text) is { } rule ? new JobRule(rule) : null;
        }

        string digits = text[Groups.Length..];
        bool isCanonical = digits is [>= '1' and <= '9', ..] and { Length: <= 3 };
        if (!isCanonical || !int.TryParse(digits, out int groups))
        {
            return null;
        }

        return groups is >= 3 and <= MostGroups ? mean with { Groups = groups } : null;
    }
}
