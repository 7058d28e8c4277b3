using DemoFl.Analytics.BySite;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Sites;

/// <summary>Every key that a policy file may have. What a file leaves out is not limited by it. docs/reference/policy-keys.md has this table.</summary>
internal static class PolicySettings
{
    public static readonly IReadOnlyList<PolicySetting> All =
    [
        PolicySetting.Texts(
            "servers",
            "names, or SHA-256 of a server's key (64 hex digits)",
            "allowed servers, including every server of a cluster; a name is authenticated only if a roster lists it",
            t => IsHex(t, 64) || NodeName.IsValid(t),
            (p, v) => p with { Servers = v }
        ),
        PolicySetting.Texts("runs", "run ids (32 hex digits)", "allowed runs", t => IsHex(t, 32), (p, v) => p with { Runs = v }),
        PolicySetting.Texts(
            "models",
            "model names; a trailing * matches any suffix",
            "allowed models; external is a model of your own trainer",
            t => !t[..^1].Contains(OwnerPolicy.AnyEnding),
            (p, v) => p with { Models = v }
        ),
        PolicySetting.Truth("training", "accept the task training; with false, models can still be evaluated. Default: true", (p, b) =>
            p with
            {
                Trains = b,
            }
        ),
        PolicySetting.Texts(
            "subjects",
            $"names: {string.Join(", ", TaskRegistry.Consents)}, training",
            "tasks allowed besides training; listing one consents to it, like --allow",
            t => t.All(IsTaskNameCharacter),
            (p, v) => p with { Subjects = v }
        ),
        new(
            "level",
            "audited, strict or dp; DATASET=LEVEL for one dataset, as in [strict, trial=audited]",
            "weakest protection level accepted. If unset, the node accepts strict, and also `standardize` without a schema",
            IsList: true,
            WithLevels
        ),
        PolicySetting.Truth("plans", "accept study plans, each of which then needs the owner's approval. Default: true", (p, b) =>
            p with
            {
                Plans = b,
            }
        ),
        PolicySetting.Truth("projects", "accept projects, each of which then needs the owner's approval. Default: true", (p, b) =>
            p with
            {
                Projects = b,
            }
        ),
        PolicySetting.Integer("max-project-days", 1, 36_500, "maximum number of days from today to a project's last day", (p, n) =>
            p with
            {
                MaxProjectDays = (int)n,
            }
        ),
        PolicySetting.Truth(
            SiteRelease.Key,
            "release this site's own figures to jobs that set by-site, if all sites do. If unset, the owner is asked about each question",
            (p, b) => p with { BySite = b }
        ),
        PolicySetting.Choices(
            "layouts",
            "allowed aggregation modes; listing plain lets the server see this node's updates",
            Delivery.Names,
            (p, v) => p with { Layouts = v }
        ),
        PolicySetting.Truth("hybrid-keys", "has no effect, because key agreement is always post-quantum (ML-KEM)", (p, _) => p),
        PolicySetting.Truth("fixed-parties", "accept training only with on-party-lost wait or an epsilon", (p, b) =>
            p with
            {
                FixedParties = b,
            }
        ),
        PolicySetting.Truth("signed-code", "has no effect, because a round must always sign the terms of its training code", (p, _) => p),
        PolicySetting.Integer("min-leaders", 1, 15, "minimum number of leaders", (p, n) => p with { MinLeaders = (int)n }),
        PolicySetting.Integer("min-k", 1, 65_536, "lowest accepted k-min, the minimum number of parties per sum", (p, n) =>
            p with
            {
                MinKMin = (int)n,
            }
        ),
        PolicySetting.Truth(
            TwoSites.Key,
            "accept sums over two sites, from which the other learns this site's totals; lowers a min-k and --min-k of 3 to 2",
            (p, b) => p with { AllowsTwoSites = b }
        ),
        PolicySetting.Texts(
            "leaders",
            "roster names, or node ids (64 hex digits)",
            "nodes allowed as leaders; this node is always allowed. The server is told the list, for its elections",
            t => IsHex(t, 64) || NodeName.IsValid(t),
            (p, v) => p with { Leaders = v }
        ),
        PolicySetting.Truth("lead", "stand for election as a leader. Default: true", (p, b) => p with { Leads = b }),
        PolicySetting.Integer("max-epochs", 1, 1_000, "maximum local epochs per round", (p, n) => p with { MaxEpochs = (int)n }),
        PolicySetting.Duration(
            "min-upload-deadline",
            TimeSpan.FromSeconds(1),
            TimeSpan.FromHours(24),
            "minimum time from the start of a round to its upload deadline",
            (p, t) => p with { MinUploadDeadline = t }
        ),
        PolicySetting.Integer("max-rounds", 1, 1_000_000_000, "maximum number of rounds, over all runs", (p, n) =>
            p with
            {
                MaxRounds = n,
            }
        ),
        PolicySetting.Integer("max-rounds-a-day", 1, 1_000_000_000, "maximum number of rounds per day (UTC), over all runs", (p, n) =>
            p with
            {
                MaxRoundsADay = n,
            }
        ),
        PolicySetting.Truth("standardize", "allow standardisation rounds, which compute the columns' means and variances", (p, b) =>
            p with
            {
                Standardize = b,
            }
        ),
        PolicySetting.Number(
            "max-epsilon",
            1_000,
            "lifetime privacy budget per row, over all jobs; if set, jobs of any task without an epsilon are refused. "
                + "If unset, they are accepted, and jobs with an epsilon share a budget of 10",
            (p, x) => p with { MaxEpsilon = x }
        ),
        PolicySetting.Number("max-delta", 0.01, "delta of the privacy budget. Default: 0.00001", (p, x) => p with { MaxDelta = x }),
        PolicySetting.Texts(
            "columns",
            "names of columns",
            "columns of a table that may be read, including the label; other columns are not parsed",
            _ => true,
            (p, v) => p with { Columns = v }
        ),
        PolicySetting.Share(
            "data-share",
            "fraction of the training examples that may be used; the subset is fixed while the data is unchanged. Trees are then refused; allowed queries read all rows",
            (p, x) => p with { DataShare = x }
        ),
    ];

    private static OwnerPolicy? WithLevels(OwnerPolicy policy, IReadOnlyList<string> texts)
    {
        var levels = new Dictionary<string, ProtectionLevel>();
        foreach (string text in texts)
        {
            var (dataset, name) = text.Split('=', StringSplitOptions.TrimEntries) is [not "" and var left, var right]
                ? (left, right)
                : ("", text);
            if (!ProtectionLevels.Names.TryGetValue(name, out var level) || !levels.TryAdd(dataset, level))
            {
                return null;
            }
        }

        return levels.Count > 0 ? policy with { Levels = levels } : null;
    }

    private static bool IsTaskNameCharacter(char c) => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-';

    private static bool IsHex(string text, int length) =>
        text.Length == length && text.All(c => char.IsAsciiHexDigitLower(c) || char.IsAsciiDigit(c));
}
