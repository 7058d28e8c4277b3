using System.Globalization;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Sites;

/// <summary>
/// States a job's guarantee for an owner. The coalitions follow from the terms that the node enforces and from its own roster. Only the
/// sentences about dropouts and recovery use the server's description of the job.
/// </summary>
internal sealed class OwnerGuarantee(SiteSettings host, string name, JobOffer job)
{
    private const int NamesShown = 10;

    private readonly RosterTrust? _trust = host.Trust as RosterTrust;

    public string[] OfJob() => Sentences(QueueKeys.SitesIn(TextOf(QueueKeys.Sites)));

    /// <summary>The same for a job with these sites.</summary>
    public string[] OfJob(IReadOnlyList<string> sites) => Sentences(sites);

    /// <summary>The approval of a plan also covers later jobs, with any leaders and aggregation mode that the node accepts.</summary>
    public string[] OfPlan(IReadOnlyList<string> sites)
    {
        int floor = Math.Max(host.Floors.MinLeaders, host.Owner.Policy?.MinLeaders ?? 0);
        string noun = job.Project is "" ? "plan" : "question";
        List<string> sentences = [.. Sentences(sites)];
        if (job.IsRestricted)
        {
            sentences.Add($"{JobRequests.RecipientsOf(job)} Your approval also covers this {noun} with other readers.");
        }

        if (floor < job.Terms.Leaders)
        {
            sentences.Add($"Your approval also covers this {noun} with only {floor} leaders, unless you raise min-leaders.");
        }

        if (job.Terms.Layout == Layout.Masked && host.Owner.Policy?.Layouts?.Contains(Layout.Rotating) != false)
        {
            sentences.Add("Unless your policy limits layouts, you also approve layout rotating, where the leaders need no server.");
        }

        return [.. sentences];
    }

    private string[] Sentences(IReadOnlyList<string> sites)
    {
        var nodes = _trust?.Roster.Entries.Where(entry => !entry.IsServer) ?? [];
        var policy = host.Owner.Policy;
        bool leads = policy?.Leads != false && host.Data.MayLead;
        RosterEntry[] accepted = [.. nodes.Where(entry => entry.Name == name ? leads : Allows(policy?.Leaders, entry))];
        var guarantee = TermsWith(accepted.Where(entry => entry.IsSpare ? !job.Declaration.SumsStaySecret : Allows(sites, entry)))
            .ToGuarantee();
        string[] spares = [.. accepted.Where(entry => entry.IsSpare).Select(entry => entry.Name)];
        if (spares.Length == 0 || !job.Terms.Delivery.HasLeaders || job.Declaration.SumsStaySecret)
        {
            return [guarantee.Privacy, guarantee.Recovery];
        }

        string shown = string.Join(", ", spares.Take(NamesShown)) + (spares.Length > NamesShown ? " and others" : "");
        return [guarantee.Privacy, $"Your node accepts these members without data as leaders: {shown}.", guarantee.Recovery];
    }

    private GuaranteeTerms TermsWith(IEnumerable<RosterEntry> members)
    {
        int leaders = job.Terms.Leaders;
        string[] named = ListOf(LeaderKeys.Candidates.Key);
        RosterEntry[] candidates =
        [
            .. members.Where(entry => Allows(named, entry) && Allows(_trust?.Store?.Current.Content.Candidates, entry)),
        ];
        double parties = NumberOf(CommonKeys.Parties.Key) ?? job.Terms.KMin;
        int selected = SampleSize.Of((int)parties, NumberOf(ModelKeys.Fraction.Key) ?? 1);
        bool hasGroups = Declarations.Find(job.Brief.Declaration) is { HasFixedGroups: true };
        bool needsEveryParty = hasGroups || selected <= job.Terms.KMin || TaskRegistry.Find(job.Brief.Task) is { NeedsEveryParty: true };
        needsEveryParty |= job.Terms.HasFixedParties && (!job.Terms.HasGroups || parties < 2 * job.Terms.KMin);
        int namedSites = QueueKeys.SitesIn(TextOf(QueueKeys.Sites)).Length;
        var terms = new GuaranteeTerms(job.Declaration, job.Terms.Delivery, leaders, job.Terms.KMin)
        {
            IsAuthenticated = host.Trust.VouchesForKeys,
            PartiesMayVary = !hasGroups && (namedSites == 0 || namedSites > job.Terms.KMin),
            HasFixedParties = job.Terms.HasFixedParties,
            HasGroups = job.Terms.HasGroups,
            Reseals = TextOf(LeaderKeys.OnLeaderLost.Key) != "abort",
        };
        if (_trust is { Authority: null })
        {
            return terms with
            {
                HasStandby = candidates.Length > leaders,
                NeededPartiesLead = needsEveryParty && candidates.Any(c => c.IsSite),
            };
        }

        // Without a complete roster, the node cannot tell which candidates have data.
        return terms with
        {
            HasStandby = (named.Length > 0 ? named.Length : parties) > leaders,
            NeededPartiesLead = needsEveryParty,
        };
    }

    /// <summary>Whether a list of names or ids is absent, or has a member.</summary>
    private static bool Allows(IReadOnlyList<string>? list, RosterEntry entry) =>
        list is null or [] || list.Contains(entry.Name) || list.Contains(Hash256.Of(entry.PublicKey.Span).ToString());

    private string? TextOf(string key) =>
        job.Brief.Settings.FirstOrDefault(setting => setting.StartsWith($"{key}=", StringComparison.Ordinal))?[(key.Length + 1)..];

    private string[] ListOf(string key) => TextOf(key) is { } text and not QueryKey.None ? text.Split(',') : [];

    private double? NumberOf(string key) => double.TryParse(TextOf(key), CultureInfo.InvariantCulture, out double number) ? number : null;
}
