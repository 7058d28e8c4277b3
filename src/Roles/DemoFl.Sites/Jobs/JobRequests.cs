using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Sites;

/// <summary>Describes an announced job for its owner.</summary>
internal static class JobRequests
{
    private const int IdLength = 32;

    private static readonly string[] ShownElsewhere = [TaskRegistry.Key, QueueKeys.Purpose, QueueKeys.Dataset, "processes"];
    private static readonly string[] AlwaysShown = ["parties", "layout", "k-min"];

    /// <summary>An approval holds for one announcement, and on a data service for one address and account.</summary>
    public static string IdOf(JobOffer offer, DataService? service = null) =>
        service is null ? offer.Digest.ToString()[..IdLength] : Ask.IdOf($"{offer.Digest}\n{service.Id}");

    /// <param name="offer">The job.</param>
    /// <param name="service">Its data service, or null.</param>
    /// <param name="acceptsAudited">Whether the owner's policy lets a table's preparation have level audited.</param>
    public static JobRequest Of(JobOffer offer, DataService? service = null, bool acceptsAudited = true)
    {
        var brief = offer.Brief;
        var texts = EnforcedSettings(offer);
        string[] columns = [.. offer.Terms.Table?.Schema.Fields.Select(field => field.Name) ?? []];
        const string Persons = "Up to all persons in the dataset, from which nothing leaves before you approve";
        var summary = new RequestSummary(WorstOf(offer), Persons, columns, AnswersOf(offer));
        string id = IdOf(offer, service);
        string run = offer.Run.ToString();
        string[] settings = ShownSettings(texts);
        string[] reveals = [.. DeclarationsOf(offer, acceptsAudited).Select(d => $"{d.Title}. {d.Consent(offer.Terms.Layout)}")];
        return new JobRequest(
            id,
            run,
            brief.Number,
            brief.Name,
            brief.Task,
            brief.Author,
            brief.Purpose,
            brief.Dataset,
            columns,
            settings,
            reveals
        )
        {
            Summary = offer.HasTwoSites ? TwoSites.AddTo(summary, ReadersOfSum(offer)) : summary,
        };
    }

    /// <summary>One sentence on the readers of the job's results.</summary>
    public static string RecipientsOf(JobOffer offer) => RecipientsOf(offer, string.Join(", ", offer.Brief.Readers));

    private static string RecipientsOf(JobOffer offer, string readers) =>
        offer.IsRestricted
            ? $"The job is private: its readers ({TextTable.Printable(readers)}), administrators and the other sites get the results."
            : "The analyst, the server's users and the other sites get the results.";

    /// <summary>Names the limits that neither the job's announcement nor the policy enforces; empty if there are none.</summary>
    public static string MissingLimits(JobOffer offer, OwnerPolicy? policy)
    {
        // The privacy budget limits rounds with noise, and training announces its columns.
        bool limitsRounds = policy?.MaxRounds is not null || offer.Terms.Noise is not null;
        bool limitsColumns = policy?.Columns is not null || offer.Declaration.TrainsWeights || offer.Declaration.UsesOwnTrainer;
        return (limitsRounds, limitsColumns) switch
        {
            (false, false) => Advice("rounds or columns", "max-rounds and columns"),
            (false, true) => Advice("rounds", "max-rounds"),
            (true, false) => Advice("columns", "columns"),
            _ => "",
        };

        static string Advice(string terms, string keys) =>
            $"Approval does not bind the server to the stated {terms}. To limit them over all jobs, set {keys} in your policy.";
    }

    private static string AnswersOf(JobOffer offer)
    {
        if (offer.Declaration.SumsStaySecret)
        {
            return "The sums stay secret. The details say who gets the model.";
        }

        return offer.Terms is { KMin: TwoSites.Count, Noise: not null }
            ? $"The other site learns your site's totals, with noise. {ReadersOfSum(offer)} get both sites' sum."
            : RecipientsOf(offer, FirstReaders(offer));
    }

    private static string ReadersOfSum(JobOffer offer) =>
        offer.IsRestricted
            ? $"The job is private: its readers ({TextTable.Printable(FirstReaders(offer))}) and administrators"
            : TwoSites.AllUsers;

    private static string FirstReaders(JobOffer offer) => RequestWords.List([.. offer.Brief.Readers], words: 3);

    /// <summary>Rates a job by the terms that the node enforces.</summary>
    private static RequestFinding WorstOf(JobOffer offer)
    {
        const string IfPermitted = "Approve if your data may be used for this purpose.";
        if (!offer.Terms.Delivery.HasLeaders)
        {
            return new(
                Risk.High,
                "The job has no secure aggregation. The server sees your site's own contribution, from which records can be reconstructed.",
                "Deny, unless you may disclose individual records to the server's operator."
            );
        }

        if (offer.HasTwoSites)
        {
            return TwoSites.Finding;
        }

        return offer.Declaration switch
        {
            { Finding: { } own } => own,
            { Protection: Protection.Dp } => new(
                Risk.Low,
                "The answers have noise (differential privacy), which limits what they reveal about any one row. The job uses up some of "
                    + "your privacy budget.",
                IfPermitted
            ),
            { Protection: Protection.Strict, ShowsSingleRows: false, TrainsWeights: false } => new(
                Risk.Low,
                "The answers are totals over all sites. Your node tests them first, and asks you again if they set apart a few persons.",
                IfPermitted
            ),
            { TrainsWeights: true } => new(
                Risk.Medium,
                "The server sees exact totals over all sites. Any model without noise can reveal something about a person, "
                    + "such as whether it was trained on her.",
                "Approve if you trust the recipients, or deny and ask for differential privacy."
            ),
            _ => new(
                Risk.Medium,
                "Your part is hidden in totals over all sites, but these have no noise. A rare category, or a comparison with other jobs, "
                    + "can expose one person.",
                "Approve if you trust the recipients, or deny and ask for differential privacy."
            ),
        };
    }

    private static IEnumerable<Declaration> DeclarationsOf(JobOffer offer, bool acceptsAudited)
    {
        if (!offer.Declaration.HasVariants)
        {
            return [offer.Declaration];
        }

        Declaration[] variants = [TrainingDeclarations.Groups, TrainingDeclarations.Linear];
        var main = Array.Find(variants, d => d.Subject == offer.Brief.Declaration) ?? offer.Declaration;

        // The announcement does not fix the level of the preparation. The first accepted declaration of each round reveals the most.
        if (offer.Terms.Table is { IsAgreed: true })
        {
            var accepted = PreparationDeclarations.All.Where(d => acceptsAudited || d.Protection != Protection.Audited);
            return [main, .. accepted.DistinctBy(d => d.Title)];
        }

        return Models.IsStandardized(offer.Terms.Model) ? [main, TrainingDeclarations.Standardisation] : [main];
    }

    /// <summary>The server's description of the job's settings, with the values that the node enforces.</summary>
    private static SortedDictionary<string, string> EnforcedSettings(JobOffer offer)
    {
        var texts = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (string[] pair in offer.Brief.Settings.Select(setting => setting.Split('=', 2)))
        {
            texts[pair[0]] = pair[^1];
        }

        // The filter that the node enforces, whatever the server's description says.
        if (TrainingTable.IsIn(offer))
        {
            texts[CohortKeys.Where] = CodeTable.Parse(offer.Terms.Plan).Where ?? QueryKey.None;
        }
        else if (offer.Terms.Filter is not null || offer.Declaration.TrainsWeights)
        {
            texts[CohortKeys.Where] = offer.Terms.Filter ?? QueryKey.None;
        }

        // Likewise the settings that the task reads from the announced plan.
        foreach (var (key, text) in TaskRegistry.Answering(offer.Declaration)?.SettingsIn(offer.Terms.Plan) ?? [])
        {
            texts[key] = text;
        }

        return texts;
    }

    /// <summary>KEY=VALUE for each setting that the request lists.</summary>
    private static string[] ShownSettings(SortedDictionary<string, string> texts)
    {
        var atDefault = JobSettings.All.Where(setting => setting.IsDefaultIn(texts)).Select(setting => setting.Key);
        var hidden = atDefault.Except(AlwaysShown).Concat(ShownElsewhere);
        return [.. texts.Keys.Except(hidden).Select(key => $"{key}={texts[key]}")];
    }
}
