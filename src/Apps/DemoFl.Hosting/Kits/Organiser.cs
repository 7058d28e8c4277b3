using System.Security.Cryptography.X509Certificates;
using DemoFl.Coordinator.Storage;
using DemoFl.Identity;

namespace DemoFl.Hosting.Kits;

/// <summary>
/// Turns a federation file and the requests beside it into a signed roster and kits. Keys and the latest roster are in the folder
/// <c>organiser</c> beside the file.
/// </summary>
internal sealed class Organiser
{
    private readonly FederationFile _file;
    private readonly string _folder;
    private readonly KitRequest[] _requests;
    private readonly RosterContent _content;

    /// <summary>The folder's roster, and those of the servers that it does not include.</summary>
    private readonly SignedRoster[] _known;

    /// <summary>Reads and checks all input, and writes nothing.</summary>
    /// <param name="path">The federation file.</param>
    /// <param name="published">The rosters that the servers have.</param>
    /// <exception cref="CliException">A request is missing or wrong.</exception>
    public Organiser(string path, params SignedRoster[] published)
    {
        _file = new FederationFile(path);
        _folder = Path.GetDirectoryName(path) ?? "";
        _requests = [.. _file.Participants.Select(participant => RequestOf(participant.Key, participant.Value))];
        var members = _requests.Where(r => r.Key is not null).Select(r => r.ToEntry());
        var people = _requests.Where(r => r.TokenHash is not null);
        _content = new RosterContent(_file.Name, Roster.Empty.WithAll(members))
        {
            Servers = _file.Servers,
            Candidates = _file.Candidates,
            People = [.. people.Select(r => new RosterPerson(r.Name, _file.People[r.Name], r.TokenHash!))],
        };
        var own = File.Exists(RosterPath) ? SignedRoster.Load(RosterPath) : null;
        SignedRoster[] missed = [.. published.Where(roster => own?.Includes(roster) == false)];
        _known = own is null ? [] : [own, .. missed];
        Previous = missed.MaxBy(roster => roster.Version) ?? own;
        Changes = ChangesFrom(Previous?.Content);
        Readmitted = [.. Previous?.RevokedIn(_content) ?? []];
        Reversals = ReversalsFrom(own);
    }

    /// <summary>The latest version before this run, which is the servers' if the folder is an older copy; null at first use.</summary>
    public SignedRoster? Previous { get; }

    public string Name => _file.Name;

    public IReadOnlyList<MemberChange> Changes { get; }

    /// <summary>The participants whose revoked key or token becomes valid again.</summary>
    public IReadOnlyList<string> Readmitted { get; }

    /// <summary>The changes that come from outdated files rather than from an edit, and need the organiser's confirmation.</summary>
    public IReadOnlyList<MemberChange> Reversals { get; }

    /// <summary>Whether no server of the cluster would remain to pass on its jobs.</summary>
    public bool ReplacesCluster
    {
        get
        {
            if (Previous?.Content is not { Servers.Count: > 1 } old)
            {
                return false;
            }

            var remaining = old.Members.Entries.Intersect(_content.Members.Entries);
            return !remaining.Any(member => member.IsServer);
        }
    }

    /// <summary>The addresses of the listed servers and of the previous ones.</summary>
    public IEnumerable<Uri> Servers
    {
        get
        {
            var servers = _content.Servers.Concat(Previous?.Content.Servers ?? []);
            return servers.Select(server => server.Url).Distinct();
        }
    }

    public string KeyPath => Path.Combine(PrivatePath, "organiser.key");

    public string PrivatePath => Path.Combine(_folder, "organiser");

    public string RosterPath => Path.Combine(PrivatePath, "roster.txt");

    public string KitsPath => Path.Combine(_folder, "kits");

    /// <summary>Signs the next version, unless nothing has changed, and writes every kit.</summary>
    /// <param name="authority">The CA with its key.</param>
    /// <param name="lifetime">Of the servers' certificates.</param>
    /// <param name="now">The time of issue.</param>
    public SignedRoster Issue(X509Certificate2 authority, TimeSpan lifetime, DateTimeOffset now)
    {
        using var key = Previous is null ? IdentityKey.LoadOrCreate(KeyPath) : IdentityKey.Load(KeyPath);

        // Signing first also rejects another key or federation name when the members are the same.
        var roster = SignedRoster.SignAfter(_content, key, _known);
        bool isUnchanged = Changes.All(member => member.Change == RosterChange.None);
        if (isUnchanged && Previous is not null && _known.All(Previous.Includes))
        {
            roster = Previous;
        }

        roster.Save(RosterPath);
        foreach (var request in _requests)
        {
            using var certificate = _file.Servers.Find(server => server.Name == request.Name) is { Url.IdnHost: var host }
                ? FederationAuthority.IssueServer(authority, [host], request.TlsKey, lifetime, now)
                : null;
            KitFormat.Save(KitOf(request.Name), Kit.Sign(request.Name, roster, authority, certificate?.RawData ?? [], key));
        }

        foreach (var removed in Changes.Where(member => !_file.Participants.ContainsKey(member.Name) && NodeName.IsValid(member.Name)))
        {
            File.Delete(KitOf(removed.Name));
        }

        return roster;
    }

    /// <summary>Creates the private folder and locks it, so that two runs cannot sign different rosters with one version.</summary>
    /// <exception cref="IOException">Another run holds the lock.</exception>
    public static FileStream Lock(string path)
    {
        var folder = PrivateFolder.Create(Path.Combine(Path.GetDirectoryName(path) ?? "", "organiser"));
        return new FileStream(Path.Combine(folder.FullName, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
    }

    private static Dictionary<(ParticipantKind Kind, string Name), (string Key, string Terms)> MembersOf(RosterContent? content)
    {
        Dictionary<(ParticipantKind Kind, string Name), (string Key, string Terms)> members = [];
        if (content is null)
        {
            return members;
        }

        foreach (var entry in content.Members.Entries)
        {
            var server = content.Servers.FirstOrDefault(listed => listed.Name == entry.Name);
            bool isCandidate = content.Candidates.Contains(entry.Name);
            members.Add((entry.Kind(), entry.Name), (Key: $"{entry}", Terms: $"{server} {isCandidate}"));
        }

        foreach (var person in content.People)
        {
            members.Add((ParticipantKind.Person, person.Name), (Key: person.TokenHash, Terms: $"{person.Role}"));
        }

        return members;
    }

    private string KitOf(string name) => Path.Combine(KitsPath, $"{name}.kit");

    private KitRequest RequestOf(string name, ParticipantKind kind)
    {
        string path = KitRequest.PathIn(_folder, name);
        var request = KitRequest.Load(path);
        return request.Name == name && request.Kind == kind
            ? request
            : throw new CliException(
                $"{path} is the request of the {request.Kind.Word()} '{request.Name}', and the file lists the {kind.Word()} '{name}'. "
                    + "Correct the file, or ask for another request."
            );
    }

    private MemberChange[] ChangesFrom(RosterContent? previous)
    {
        var before = MembersOf(previous);
        var after = MembersOf(_content);
        var listed = _requests.Select(request => new MemberChange(request.Kind, request.Name, ChangeOf(request), request.Fingerprint()));
        var gone = before.Keys.Except(after.Keys);
        var removed = gone.Select(member => new MemberChange(member.Kind, member.Name, RosterChange.Removed, ""));
        return [.. listed, .. removed];

        RosterChange ChangeOf(KitRequest request)
        {
            var member = (request.Kind, request.Name);
            if (!before.TryGetValue(member, out var old))
            {
                return RosterChange.Added;
            }

            if (old.Key != after[member].Key || HasNewTlsKey(request))
            {
                return RosterChange.NewKey;
            }

            return old == after[member] ? RosterChange.None : RosterChange.NewTerms;
        }
    }

    private MemberChange[] ReversalsFrom(SignedRoster? own)
    {
        bool isOlderCopy = own != Previous;
        var inFolder = MembersOf(own?.Content);
        var inForce = MembersOf(Previous?.Content);
        var wanted = MembersOf(_content);
        return [.. Changes.Where(IsReversal)];

        bool IsReversal(MemberChange change)
        {
            var member = (change.Kind, change.Name);
            if (Readmitted.Contains(change.Name))
            {
                // Listing a removed name again in a current folder is deliberate. An old request under a listed name is not.
                return isOlderCopy || (inForce.ContainsKey(member) && wanted.ContainsKey(member));
            }

            var next = wanted.GetValueOrDefault(member);
            var stored = inFolder.GetValueOrDefault(member);
            var current = inForce.GetValueOrDefault(member);
            bool revertsKey = next.Key == stored.Key && next.Key != current.Key;
            bool revertsTerms = next.Terms == stored.Terms && next.Terms != current.Terms;
            return revertsKey || revertsTerms;
        }
    }

    /// <summary>The roster has no TLS keys, but a new one needs the organiser's attention as much as a new identity.</summary>
    private bool HasNewTlsKey(KitRequest request)
    {
        if (request.TlsKey is not { } requested || !File.Exists(KitOf(request.Name)))
        {
            return false;
        }

        byte[] issued = Kit.Load(KitOf(request.Name)).TlsKey();
        return !issued.SequenceEqual(requested);
    }
}
