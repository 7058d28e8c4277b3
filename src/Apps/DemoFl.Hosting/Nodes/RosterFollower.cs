using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Privacy;
using DemoFl.Sites;

namespace DemoFl.Hosting.Nodes;

/// <summary>Acts on each new version of a node's signed roster: tells the owner, and asks for approval if it adds members.</summary>
internal sealed class RosterFollower(RosterTrust trust, DataOwner owner, Action<string> tell)
{
    private readonly RosterStore _newest = trust.Store!;
    private SignedRoster _told = trust.Store!.Current;

    /// <summary>Called periodically, by one thread at a time.</summary>
    public void Look()
    {
        trust.Approved?.Refresh();
        _newest.Refresh();
        var roster = _newest.Current;
        if (roster != _told)
        {
            string[] changes =
            [
                .. Additions(_told, roster).Select(a => $"adds {a}"),
                .. Removals(_told, roster).Select(r => $"removes {r}"),
            ];
            tell($"Received {roster}{(changes is [] ? "" : $": it {string.Join(", ", changes)}")}.");
            _told = roster;
        }

        try
        {
            if (trust.Approved is { } approved && approved.Current.RefusalOf(roster) is null && IsApproved(approved.Current, roster))
            {
                approved.Offer(roster);
                tell($"Roster version {roster.Version} applies in full.");
            }
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            string version = $"Roster version {roster.Version}";
            DiagnosticSink.Report(NodeCodes.RosterNotApplied.Of(version, $"{version} cannot be approved: {Refusals.Line(e)}"));
        }
    }

    private static IEnumerable<string> Additions(SignedRoster before, SignedRoster after)
    {
        var newMembers = after.Content.Members.Entries.Except(before.Content.Members.Entries);
        var oldUrls = before.Content.Servers.Select(server => server.Url);
        var newUrls = after.Content.Servers.Select(server => server.Url).Except(oldUrls);
        return newMembers.Select(Describe).Concat(newUrls.Select(url => $"the address {url}"));
    }

    private static IEnumerable<string> Removals(SignedRoster before, SignedRoster after) =>
        before.Content.Members.Entries.Except(after.Content.Members.Entries).Select(Describe);

    private static string Describe(RosterEntry entry) =>
        $"the {(entry.IsServer ? "server" : "node")} {entry.Name} {(entry.IsSpare ? "without data " : "")}"
        + $"({Convert.ToHexStringLower(IdentityPublicKey.IdOf(entry.PublicKey.Span), 0, 8)}{FingerprintOf(entry)})";

    /// <summary>The fingerprint to confirm by phone. A server's cannot be computed, because the roster lacks its TLS key.</summary>
    private static string FingerprintOf(RosterEntry entry)
    {
        var request = new Kits.KitRequest(Kits.KitFormat.Version, Kits.ParticipantKinds.Kind(entry), entry.Name, entry.PublicKey.ToArray());
        return entry.IsServer ? "" : $"; its request's fingerprint is {request.Fingerprint()}";
    }

    private static RequestSummary SummaryOf(SignedRoster approved, SignedRoster roster)
    {
        var names = roster.Content.Members.Entries.Except(approved.Content.Members.Entries).Select(entry => entry.Name);
        var finding = new RequestFinding(
            Risk.Medium,
            $"Your node would trust {RequestWords.List(names.DefaultIfEmpty("a new address"), words: 6)}. False members that work together "
                + "with the server could read your site's own contribution to a total.",
            "Confirm each addition below with its owner, by phone for example, before you approve."
        );
        return new RequestSummary(finding, "None now", [], "New members can take part in later jobs, and get their results.");
    }

    private bool IsApproved(SignedRoster approved, SignedRoster roster)
    {
        string[] additions = [.. Additions(approved, roster).Select(a => $"adds {a}")];
        if (additions is [])
        {
            return true;
        }

        var request = new Ask(AskKind.Roster, roster.Text[..roster.Text.LastIndexOf("#:", StringComparison.Ordinal)], roster.ToString())
        {
            Author = "the organiser",
            Purpose = "A change of members",
            Summary = SummaryOf(approved, roster),
            Details = [.. additions, .. Removals(approved, roster).Select(r => $"removes {r}, which applies already")],
        };
        var gate = new Gate { Requests = new NodeRequests(owner.State, node: "", Announce) };
        return gate.Decide(new Section(new ApprovalPlaces(owner.State).Rosters, request)).Blocking is null;
    }

    private void Announce(Request request)
    {
        string command = new RequestNumbers(owner.State).CommandFor(request);
        tell($"The new members of {request.Lead.Ask.Title} wait for your approval. Review it with {command}.");
        owner.Notifier?.Announce(request);
    }
}
