using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The policy in force and the node's options, in sentences.</summary>
internal static class PolicyPanels
{
    public static Panel[] Of(NodeHost host)
    {
        var policy = host.Owner.Policy ?? new OwnerPolicy();
        string source = host.Owner.PolicyFile is { } file
            ? $"These rules come from {file} and the node's options."
            : "The node has no policy file, so these rules come from its options.";
        PanelEntry[] entries =
        [
            new("Your approval", [.. Consent(host, policy)]),
            new("Projects", [.. Projects(host, policy)]),
            new("Protection of answers", [.. Protection(host, policy)]),
            new("Secure aggregation", [.. Aggregation(host.FloorsNow, policy with { Leads = policy.Leads && host.Data.MayLead })]),
            new("Limits", [.. Limits(policy).OfType<string>()]),
        ];
        return [new Panel("Rules for the next job", $"{source} The node's operator can change them.", entries)];
    }

    private static IEnumerable<string> Consent(NodeHost host, OwnerPolicy policy)
    {
        string work = policy.Trains ? "Training" : "Evaluation";
        yield return host switch
        {
            { RequiresApproval: true } => "Every job waits for your approval, unless it belongs to a project that you have approved.",
            { AsksBeforeTraining: true } =>
                $"{work} outside a project waits for your approval. The allowed tasks start without asking you.",
            { KeepsBook: true, TrainsUnasked: false } =>
                $"{work} waits for your approval, except for the one job that the node was started for. The allowed tasks do not wait.",
            _ => $"{work} and the allowed tasks start without asking you.",
        };
        string places = string.Join(" or ", host.Data.InEachRuntime().Select(runtime => runtime.Code.Place).Distinct());
        foreach (string path in host.Data.CodePaths)
        {
            yield return host.Data.ServiceAt(path) is { } service
                ? $"A job's own code may query a data service once you have approved it. {string.Join(' ', ServiceReview.LinesOf(service))}"
                : $"A job's own code may read {path} once you have approved it, {places}.";
        }

        string[] tasks = [.. (policy.Subjects ?? host.Allowed).Except(["training"])];
        yield return (host.KeepsBook ? policy.BySite : policy.BySite ?? false) switch
        {
            true => "Your site's own figures are released without asking you, if a job asks for them and all sites consent.",
            false => "Requests for your site's own figures are declined.",
            null => "Releasing your site's own figures needs a separate approval.",
        };
        string usual = policy.Trains ? "training" : "evaluation";
        yield return tasks is [] ? $"Outside study plans, only {usual} is allowed." : $"Besides {usual}, you allow {Prose.List(tasks)}.";
        if (host.Data.HasTrainer)
        {
            yield return "Your trainer may evaluate models. Their curves need your approval, unless you allow curves at level audited.";
        }

        yield return policy switch
        {
            _ when !policy.Plans || host.Data.Specs.Keys.All(name => LevelOf(policy, name) == ProtectionLevel.Dp) =>
                "Study plans are refused.",
            _ when !host.KeepsBook => "Study plans of allowed tasks are answered, and others are refused.",
            _ when !host.RequiresApproval && host.Data.Specs.Keys.Any(name => policy.LevelOf(name) == ProtectionLevel.Audited) =>
                "A study plan needs your approval, unless it asks only allowed tasks of a dataset at level audited.",
            _ => "A study plan needs your approval. Its answers are then exact, also where they single out rows.",
        };
    }

    private static IEnumerable<string> Projects(NodeHost host, OwnerPolicy policy)
    {
        if (!policy.Projects)
        {
            yield return "Projects are refused, also those that you have approved.";
            yield break;
        }

        yield return host.KeepsBook
            ? "A project needs your approval once. Its jobs then start without asking you, within its terms and the other rules here."
            : "Projects are refused, because the node keeps no disclosure log in which to count their use.";
        if (policy.MaxProjectDays is { } days)
        {
            yield return $"A project is refused if its proposed last day is more than {days:N0} {(days == 1 ? "day" : "days")} away.";
        }
    }

    private static ProtectionLevel? LevelOf(OwnerPolicy policy, string dataset) =>
        policy.MaxEpsilon is null ? policy.LevelOf(dataset) : ProtectionLevel.Dp;

    private static IEnumerable<string> Protection(NodeHost host, OwnerPolicy policy)
    {
        foreach (string name in host.Data.Specs.Keys)
        {
            string rule = LevelOf(policy, name) switch
            {
                ProtectionLevel.Dp => "has level dp: it answers only with noise (differential privacy).",
                ProtectionLevel.Audited => "has level audited: queries that could single out rows are answered and logged.",
                ProtectionLevel.Strict => "has level strict: queries that could single out rows need your approval.",
                _ => "has no level set: it answers at level strict, and also standardises columns for a job without a schema.",
            };
            yield return $"{(name == DataSettings.Unnamed ? "Your data" : $"The dataset '{name}'")} {rule}";
        }

        yield return "Only level dp also covers training, trees and histograms.";
        yield return $"An exact statistic needs at least {host.MinRows} rows over all sites.";
        yield return host.KeepsBook
            ? $"The privacy budget is epsilon {NumberText.Trimmed(policy.Budget.Epsilon)}, at delta {NumberText.Trimmed(policy.Budget.Delta)}."
            : "The node keeps no disclosure log, so it compares no query with earlier ones and counts no privacy budget.";
    }

    private static IEnumerable<string> Aggregation(NodePolicy floors, OwnerPolicy policy)
    {
        bool allowsPlain = policy.Layouts?.Any(layout => !Delivery.Of(layout).HasLeaders) ?? floors.AllowPlain;
        yield return allowsPlain ? "The server may ask for your answers unmasked." : "Your answers are masked before they leave.";
        int sites = Math.Max(floors.MinKMin, policy.LowestKMin);
        yield return $"Every sum has at least {sites} sites.";
        if (sites <= TwoSites.Count)
        {
            yield return "In a sum over two sites, the other site learns your site's totals.";
        }

        yield return $"The masks are divided among at least {Math.Max(floors.MinLeaders, policy.MinLeaders ?? 0)} nodes, the leaders.";
        yield return policy.Leads ? "Your node may be a leader." : "Your node is never a leader.";
        if (policy.FixedParties)
        {
            yield return "Training without noise must keep the same sites in every round. You are asked if a job changes a few of them.";
        }
    }

    private static string?[] Limits(OwnerPolicy policy) =>
        [
            Only("columns", policy.Columns) ?? "All columns may be read.",
            Only("servers", policy.Servers),
            Only("runs", policy.Runs),
            Only("models", policy.Models),
            policy.Trains ? null : "The task training is refused.",
            Only("leaders", policy.Leaders),
            Only("aggregation modes", policy.Layouts?.Select(layout => Delivery.Of(layout).Name)),
            policy.DataShare is { } share ? $"Training uses at most {NumberText.Trimmed(100 * share)} % of your examples." : null,
            policy.MaxEpochs is { } epochs ? $"A round may pass over your data at most {epochs} times." : null,
            policy.MaxRounds is { } rounds ? $"Your node answers at most {rounds:N0} rounds in all." : null,
            policy.MaxRoundsADay is { } daily ? $"Your node answers at most {daily:N0} rounds a day." : null,
            policy.MinUploadDeadline is { } time ? $"A round must give your node at least {DurationText.Show(time)} to answer." : null,
            policy.Standardize ? null : "Training may not ask for the means and variances of your columns.",
        ];

    private static string? Only(string kind, IEnumerable<string>? names) =>
        names is null ? null : $"Only these {kind} are allowed: {Prose.List(names)}.";
}
