using System.Collections.Immutable;
using System.Text.RegularExpressions;
using DemoFl.Identity;

namespace DemoFl.Institution;

/// <summary>Who trains together, the same list at every institution for the whole run.</summary>
/// <param name="Run">What they call the run, a <see cref="NodeName"/>. Another name is another run, whatever else is the same.</param>
/// <param name="Members">
/// <see cref="MinMembers"/> to <see cref="ConsensusRules.MaxMembers"/> of them, with different names, keys and addresses.
/// </param>
internal sealed partial record PeerList(string Run, ImmutableArray<Peer> Members)
{
    /// <summary>The fewest of whom one may be away while the others agree.</summary>
    public const int MinMembers = 3;

    /// <summary>The version of a cluster's server list, from 1. A higher one changes the membership. Institutions ignore it.</summary>
    internal ulong Version { get; init; } = 1;

    /// <summary>
    /// What institutions compare to know that they mean the same run and the same members: their names and keys, in any order. Addresses may
    /// differ from place to place, behind an address translation for one, and do not count.
    /// </summary>
    public Hash256 Digest
    {
        get
        {
            var statement = new CanonicalWriter("peers").Text(Run).Int32(Members.Length);
            foreach (var (id, name) in Members.Select(m => (Id: Hash256.Of(m.PublicKey.Span), m.Name)).OrderBy(m => m.Id))
            {
                statement.Hash(id).Text(name);
            }

            return statement.ToHash();
        }
    }

    /// <summary>The members as nodes of a federation. Only of a list without <see cref="Errors"/>.</summary>
    public Roster Roster => Roster.Empty.WithAll(Members.Select(m => new RosterEntry(m.Name, m.PublicKey)));

    /// <summary>What a member is called.</summary>
    public string NameOf(NodeId member) => Members.First(m => m.Id == member).Name;

    /// <summary>What is wrong with this list, one line each.</summary>
    public IReadOnlyList<string> Errors() =>
        [.. new[] { RunError(Run), CountError(Members.Length) }.OfType<string>(), .. MemberErrors().Select(e => e.Complaint)];

    /// <summary>What is wrong with the name of a run, or null.</summary>
    public static string? RunError(string run) => NodeName.IsValid(run) ? null : $"run is '{run}'; allowed: {NodeName.Rule}.";

    /// <summary>What is wrong with so many members, or null.</summary>
    public static string? CountError(int members) => members is >= MinMembers and <= ConsensusRules.MaxMembers ? null
        : $"{members} institutions are listed; allowed are {MinMembers} to {ConsensusRules.MaxMembers}.";

    /// <summary>What is wrong with the members, each by itself and beside those before it, and their places in the list.</summary>
    public IEnumerable<(int Member, string Complaint)> MemberErrors()
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        var (addresses, keys) = (new Dictionary<string, string>(StringComparer.Ordinal), new Dictionary<string, string>(StringComparer.Ordinal));
        for (int i = 0; i < Members.Length; i++)
        {
            var (name, address, key) = Members[i];
            if (!NodeName.IsValid(name))
            {
                yield return (i, $"'{name}' is not a name for an institution; use {NodeName.Rule}.");
            }
            else if (!names.Add(name))
            {
                yield return (i, $"{name} is listed twice. Leave one out, or give it another name.");
            }

            if (!IsAddress(address))
            {
                yield return (i, $"{name} has the address {address.OriginalString}; write it as https://HOST:PORT.");
            }
            else if (OtherOwner(addresses, address.Authority, name) is { } neighbour)
            {
                yield return (i, $"{name} has the address of {neighbour}. Give each its own.");
            }

            if (!IdentityPublicKey.IsValid(key.Span))
            {
                yield return (i, $"{name} has no valid key. Copy it from the .pub file, where it is the last word.");
            }
            else if (OtherOwner(keys, Convert.ToHexString(key.Span), name) is { } twin)
            {
                yield return (i, $"{name} has the key of {twin}. Each makes its own by `demofl keys node`.");
            }
        }
    }

    /// <summary>Who had this before, if it was another.</summary>
    private static string? OtherOwner(Dictionary<string, string> owners, string thing, string name) =>
        owners.TryAdd(thing, name) || owners[thing] == name ? null : owners[thing];

    // The text is asked, for a Uri does not tell whether its port was written or is the scheme's own.
    private static bool IsAddress(Uri address) => address is { IsAbsoluteUri: true, Port: > 0 } && Address().IsMatch(address.OriginalString);

    [GeneratedRegex(@"^https://[^/\\?#@\s]+:[0-9]+/?\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Address();
}
