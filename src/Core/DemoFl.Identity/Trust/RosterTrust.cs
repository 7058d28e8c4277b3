namespace DemoFl.Identity;

/// <summary>Trusts the nodes of a roster. Vouches for keys: the server cannot add to a roster that the owners hold.</summary>
internal sealed class RosterTrust : ITrustPolicy
{
    private readonly Func<Roster> _roster;
    private volatile Intersection? _intersection;

    /// <param name="roster">Who belongs.</param>
    public RosterTrust(Roster roster) => _roster = () => roster;

    /// <param name="store">Supplies the newest signed roster.</param>
    public RosterTrust(RosterStore store) => (Store, _roster) = (store, () => ApprovedPartOf(store.Current));

    private RosterTrust(FollowedFile<Roster> file) => _roster = () => file.Current;

    /// <summary>The signed roster; null for a plain one.</summary>
    public RosterStore? Store { get; }

    /// <summary>
    /// The newest version that the owner has approved; null if changes need no approval. A member counts only if both versions list it, so
    /// an addition waits and a removal does not.
    /// </summary>
    public RosterStore? Approved { get; init; }

    /// <summary>With a signed roster: admits the certified nodes that the roster neither lists nor revokes.</summary>
    public FederationTrust? Authority { get; init; }

    /// <summary>Who belongs now.</summary>
    public Roster Roster => _roster();

    /// <summary>The addresses of the servers that count now.</summary>
    public IEnumerable<RosterServer> Servers =>
        (Store?.Current.Content.Servers ?? []).Where(server => Approved?.Current.Content.Servers.Any(s => s.Url == server.Url) ?? true);

    /// <summary>Trusts the nodes of a roster's file as it is at each moment, give or take two seconds.</summary>
    /// <param name="path">The file.</param>
    /// <param name="complain">Told when it has changed and is no roster; the earlier one holds then.</param>
    /// <param name="clock">Times the checks; null for the system's.</param>
    /// <exception cref="IdentityFileException">The file is missing, too large or malformed; the message names the lines.</exception>
    public static RosterTrust Follow(string path, Action<string> complain, TimeProvider? clock = null) =>
        new(new FollowedFile<Roster>(path, Read, complain, Roster.Load, clock));

    /// <summary>True.</summary>
    public bool VouchesForKeys => true;

    /// <inheritdoc/>
    public TrustDecision Judge(IdentityClaim claim, DateTimeOffset now)
    {
        if (ClaimForm.Refusal(claim) is { } malformed)
        {
            return malformed;
        }

        string claimed = ClaimForm.Describe(claim.Name, claim.PublicKey);
        var signed = Store?.Current;
        if (signed?.Revokes(claim.PublicKey.Span) == true)
        {
            return new TrustDecision.Refused($"'{claimed}' was removed from the federation: {signed} revokes its key.");
        }

        var listed = signed?.Content.Members.Find(claim.Name) ?? signed?.Content.Members.Find(claim.PublicKey.Span);
        return Roster.Find(claim.Name) switch
        {
            null when signed is null => new TrustDecision.Refused(
                $"'{claimed}' is not in the roster. Add its line to the roster if it belongs."),
            null when listed is null && Authority is not null => Authority.Judge(claim, now),
            null when listed?.Name == claim.Name => new TrustDecision.Refused(
                $"'{claimed}' is new in {signed}, which is not approved here."),
            null => new TrustDecision.Refused($"'{claimed}' is not in {signed}. Ask the organiser to add it."),
            { IsServer: true } => new TrustDecision.Refused($"The roster lists '{claim.Name}' as a server, not as a node."),
            { } entry when !entry.PublicKey.Span.SequenceEqual(claim.PublicKey.Span) => new TrustDecision.Refused(
                $"The roster lists '{ClaimForm.Describe(entry.Name, entry.PublicKey)}', and '{claimed}' has another key."),
            _ => new TrustDecision.Trusted("listed in the roster"),
        };
    }

    /// <summary>A file that lists nobody is one that is being written, or a mistake.</summary>
    private static Roster Read(string path) =>
        SignedRoster.LoadIfSigned(path) is not null ? throw new IdentityFileException(path, "is signed now. Restart to pin its organiser.")
        : Roster.Load(path) is { Entries.Count: > 0 } roster ? roster
        : throw new IdentityFileException(path, "lists nobody any more.");

    private Roster ApprovedPartOf(SignedRoster newest)
    {
        if (Approved?.Current is not { } approved)
        {
            return newest.Content.Members;
        }

        if (_intersection is not { } known || known.Newest != newest || known.Approved != approved)
        {
            var common = newest.Content.Members.Entries.Where(entry => entry == approved.Content.Members.Find(entry.Name));
            _intersection = known = new Intersection(newest, approved, Roster.Of(common));
        }

        return known.Members;
    }

    private sealed record Intersection(SignedRoster Newest, SignedRoster Approved, Roster Members);
}
