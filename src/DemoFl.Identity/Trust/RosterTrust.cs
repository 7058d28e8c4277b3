namespace DemoFl.Identity;

/// <summary>Trusts exactly the nodes of a roster. Vouches for keys: the server cannot add to a roster that the owners hold.</summary>
public sealed class RosterTrust : ITrustPolicy
{
    private readonly Func<Roster> _roster;

    /// <param name="roster">Who belongs.</param>
    public RosterTrust(Roster roster) => _roster = () => roster;

    /// <param name="store">Supplies the newest signed roster.</param>
    public RosterTrust(RosterStore store) => (Store, _roster) = (store, () => store.Current.Content.Members);

    private RosterTrust(FollowedFile<Roster> file) => _roster = () => file.Current;

    /// <summary>The signed roster; null for a plain one.</summary>
    public RosterStore? Store { get; }

    /// <summary>Who belongs now.</summary>
    public Roster Roster => _roster();

    /// <summary>Trusts the nodes of a roster's file as it is at each moment, give or take two seconds.</summary>
    /// <param name="path">The file.</param>
    /// <param name="complain">Told when it has changed and is no roster; the earlier one holds then.</param>
    /// <exception cref="IdentityFileException">The file is missing, too large or malformed; the message names the lines.</exception>
    public static RosterTrust Follow(string path, Action<string> complain) => new(new FollowedFile<Roster>(path, Read, complain, Roster.Load));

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
        return Roster.Find(claim.Name) switch
        {
            null => new TrustDecision.Refused($"'{claimed}' is not in the roster. Add its line to the roster if it belongs."),
            { IsServer: true } => new TrustDecision.Refused($"The roster lists '{claim.Name}' as a server, not as a node."),
            { } entry when !entry.PublicKey.Span.SequenceEqual(claim.PublicKey.Span) => new TrustDecision.Refused(
                $"The roster lists '{ClaimForm.Describe(entry.Name, entry.PublicKey)}', and '{claimed}' has another key."),
            _ => new TrustDecision.Trusted("listed in the roster"),
        };
    }

    /// <summary>A file that lists nobody is one that is being written, or a mistake.</summary>
    private static Roster Read(string path) => Roster.Load(path) is { Entries.Count: > 0 } roster ? roster : throw new IdentityFileException(path, "lists nobody any more.");
}
