using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Privacy;

namespace DemoFl.Hosting.Nodes;

/// <summary>Describes an announced job for its owner.</summary>
internal static class JobRequests
{
    private const int IdLength = 32;

    private static readonly string[] ShownElsewhere = [TaskRegistry.Key, QueueKeys.Purpose, QueueKeys.Dataset, "processes"];
    private static readonly string[] AlwaysShown = ["parties", "layout", "k-min"];

    public static JobRequest Of(JobOffer offer)
    {
        var (brief, texts) = (offer.Brief, new SortedDictionary<string, string>(StringComparer.Ordinal));
        foreach (string[] pair in brief.Settings.Select(setting => setting.Split('=', 2)))
        {
            texts[pair[0]] = pair[^1];
        }

        // The filter that the node enforces, whatever the server's description says.
        if (offer.Terms.Filter is not null || offer.Declaration.TrainsWeights)
        {
            texts[CohortKeys.Where] = offer.Terms.Filter ?? QueryKey.None;
        }

        var hidden = JobSettings.All.Where(s => s.IsDefaultIn(texts)).Select(s => s.Key).Except(AlwaysShown).Concat(ShownElsewhere);
        return new JobRequest(
            offer.Digest.ToString()[..IdLength],
            offer.Run.ToString(),
            brief.Number,
            brief.Name,
            brief.Task,
            brief.Author,
            brief.Purpose,
            brief.Dataset,
            [.. offer.Terms.Table?.Schema.Fields.Select(field => field.Name) ?? []],
            [.. texts.Keys.Except(hidden).Select(key => $"{key}={texts[key]}")],
            [.. DeclarationsOf(offer).Select(d => $"{d.Title}. {d.Consent(offer.Terms.Layout)}")]
        );
    }

    private static IEnumerable<Declaration> DeclarationsOf(JobOffer offer)
    {
        if (!offer.Declaration.HasVariants)
        {
            return [offer.Declaration];
        }

        Declaration[] variants = [TrainingDeclarations.Groups, TrainingDeclarations.Linear];
        var main = Array.Find(variants, d => d.Subject == offer.Brief.Declaration) ?? offer.Declaration;

        // The announcement does not fix the level of the preparation. The first declaration of each round reveals the most.
        if (offer.Terms.Table is { IsAgreed: true })
        {
            return [main, .. PreparationDeclarations.All.DistinctBy(d => d.Title)];
        }

        return Models.IsStandardized(offer.Terms.Model) ? [main, TrainingDeclarations.Standardisation] : [main];
    }
}
