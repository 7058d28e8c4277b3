namespace DemoFl.Identity;

/// <summary>The part of a <see cref="SignedRoster"/> that its organiser decides.</summary>
/// <param name="Federation">The federation's name, a <see cref="NodeName"/>.</param>
/// <param name="Members">The nodes and servers.</param>
internal sealed record RosterContent(string Federation, Roster Members)
{
    /// <summary>The most people of a roster.</summary>
    public const int MaxPeople = 256;

    /// <summary>The most servers with addresses.</summary>
    public const int MaxServers = 16;

    /// <summary>The addresses of servers in <see cref="Members"/>. A server may have none.</summary>
    public IReadOnlyList<RosterServer> Servers { get; init; } = [];

    /// <summary>The names of the nodes in <see cref="Members"/> that may lead; empty if the roster does not restrict them.</summary>
    public IReadOnlyList<string> Candidates { get; init; } = [];

    /// <summary>The users whose tokens the servers accept.</summary>
    public IReadOnlyList<RosterPerson> People { get; init; } = [];

    /// <summary>Encoded public keys that are refused even with a valid certificate.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Revoked { get; init; } = [];

    /// <summary>
    /// Whether this or an earlier version has changed the servers of a cluster. Servers with empty folders must then join that cluster, and
    /// never found another. Signing sets it.
    /// </summary>
    public bool HasChangedCluster { get; init; }

    /// <summary>The removals of this and all earlier versions. Signing sets it.</summary>
    internal RemovalHistory History { get; init; } = RemovalHistory.Empty;

    /// <summary>The entries of the servers that form a cluster.</summary>
    internal HashSet<RosterEntry> Cluster
    {
        get
        {
            var peers = Servers.Where(server => server.PeerUrl is not null);
            var entries = peers.Select(server => Members.Find(server.Name));
            return [.. entries.OfType<RosterEntry>()];
        }
    }

    /// <summary>The first reason that this cannot be signed, or null.</summary>
    internal string? Error() =>
        this switch
        {
            _ when !NodeName.IsValid(Federation) => $"A federation's name has {NodeName.Rule}.",
            { People.Count: > MaxPeople } => $"A roster has at most {MaxPeople} people.",
            { Servers.Count: > MaxServers } => $"A roster has the addresses of at most {MaxServers} servers.",
            _ when Servers.Select(ErrorOf).Concat(People.Select(ErrorOf)).FirstOrDefault(e => e is not null) is { } error => error,
            _ when Repeated(Servers.Select(s => s.Name)) is { } name => $"The server '{name}' has addresses twice.",
            _ when Repeated(People.Select(p => p.Name)) is { } name => $"The person '{name}' is listed twice.",
            _ when Repeated(People.Select(p => p.TokenHash)) is not null => "Two people have the same token. Each must make their own.",
            _ when Candidates.FirstOrDefault(n => Members.Find(n) is not { IsServer: false }) is { } name =>
                $"The candidate '{name}' is not listed as a node.",
            _ when Revoked.Any(key => !IdentityPublicKey.IsEncoded(key.Span)) => "A revoked key is not a P-256 public key.",
            _ when Revoked.Select(key => Members.Find(key.Span)).FirstOrDefault(e => e is not null) is { } entry =>
                $"The key of '{entry.Name}' is both listed and revoked.",
            _ => null,
        };

    private static string? Repeated(IEnumerable<string> words) =>
        words.GroupBy(word => word, StringComparer.OrdinalIgnoreCase).FirstOrDefault(same => same.Count() > 1)?.Key;

    private static bool IsUrl(Uri url) =>
        url is { IsAbsoluteUri: true, Scheme: "https" or "http", UserInfo: "", PathAndQuery: "/", Fragment: "" }
        && url.OriginalString.All(c => c is > ' ' and <= '~');

    private static string? ErrorOf(RosterPerson person) =>
        person switch
        {
            _ when !RosterPerson.IsName(person.Name) =>
                "A person's name has 1 to 64 characters: an ASCII letter or digit, then also . _ - or @. The name 'admin' is reserved.",
            _ when !Enum.IsDefined(person.Role) => $"The role of '{person.Name}' is not viewer, analyst or administrator.",
            _ when person.TokenHash.Length != 64 || !person.TokenHash.All(char.IsAsciiHexDigitLower) =>
                $"The token hash of '{person.Name}' is not 64 lower-case hex digits.",
            _ => null,
        };

    private string? ErrorOf(RosterServer server) =>
        server switch
        {
            _ when !NodeName.IsValid(server.Name) => $"A server's name has {NodeName.Rule}.",
            _ when Members.Find(server.Name) is not { IsServer: true } => $"'{server.Name}' has addresses, but is not listed as a server.",
            _ when !IsUrl(server.Url) || (server.PeerUrl is { } peer && !IsUrl(peer)) =>
                $"An address of '{server.Name}' is not of the form https://HOST:PORT.",
            _ => null,
        };
}

/// <summary>The addresses of a server. Its key is in the <see cref="RosterEntry"/> of the same name.</summary>
/// <param name="Name">The server's name in the roster.</param>
/// <param name="Url">The address for nodes and clients.</param>
/// <param name="PeerUrl">The address for the other servers of its cluster; null for a single server.</param>
internal sealed record RosterServer(string Name, Uri Url, Uri? PeerUrl = null);

/// <summary>A user of the federation's servers.</summary>
/// <param name="Name">Appears as the author of jobs and in the audit log.</param>
/// <param name="Role">The user's rights.</param>
/// <param name="TokenHash">The SHA-256 of the token's UTF-8 bytes, as <see cref="JoinTokens.HashOf"/> gives it.</param>
internal sealed record RosterPerson(string Name, PersonRole Role, string TokenHash)
{
    internal static bool IsName(string name)
    {
        if (name.Length is 0 or > 64 || !char.IsAsciiLetterOrDigit(name[0]))
        {
            return false;
        }

        bool isReserved = name.Equals("admin", StringComparison.OrdinalIgnoreCase);
        return !isReserved && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '@');
    }
}

/// <summary>The rights of a user. Each role includes those before it.</summary>
internal enum PersonRole
{
    /// <summary>Reads the status, jobs and results.</summary>
    Viewer,

    /// <summary>Also submits jobs.</summary>
    Analyst,

    /// <summary>Also operates the server.</summary>
    Administrator,
}
