using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Relay.Access;

namespace DemoFl.Hosting.Kits;

/// <summary>The result of installing a kit.</summary>
/// <param name="Kind">The participant's kind.</param>
/// <param name="Roster">The installed roster.</param>
/// <param name="Written">The files that are now as the kit has them.</param>
/// <param name="Kept">Edited files for which the kit has a new text, which is in <c>FILE.new</c>.</param>
internal sealed record Installation(ParticipantKind Kind, SignedRoster Roster, IReadOnlyList<string> Written, IReadOnlyList<string> Kept)
{
    public IReadOnlyList<CertificateExpiry> Expiries { get; init; } = [];

    /// <summary>Whether an earlier server.yaml has changed, which a running server does not reload.</summary>
    public bool NeedsRestart { get; init; }
}

/// <summary>A participant's folder: private keys under <c>keys</c>, and the files of an installed kit.</summary>
internal sealed class KitFolder
{
    private readonly string _folder,
        _name;

    /// <exception cref="CliException">The name is invalid.</exception>
    public KitFolder(string folder, string name)
    {
        _folder = Path.GetFullPath(folder);
        _name = NodeName.IsValid(name)
            ? name
            : throw new CliException($"'{TextTable.Printable(name)}' cannot name a participant. Use {NodeName.Rule}.");
    }

    /// <summary>Whether a site's unit is to let it run a job's code. A later installation keeps that.</summary>
    public bool AllowsCode { get; init; }

    public string RequestPath => KitRequest.PathIn(_folder, _name);

    private string KeyPath => InKeys(".key");

    private string TlsKeyPath => InKeys("-tls.key");

    private string RecordPath => InKeys(".installed");

    private string TokenPath => InKeys(".token");

    /// <summary>Creates the missing secrets, keeps existing ones, and writes the request.</summary>
    public KitRequest Request(ParticipantKind kind)
    {
        PrivateFolder.Create(Path.Combine(_folder, "keys"));
        var request = new KitRequest(KitFormat.Version, kind, _name);
        if (kind == ParticipantKind.Person)
        {
            if (!File.Exists(TokenPath))
            {
                TokenRules.Generate(TokenPath);
            }

            request = request with { TokenHash = TokenHash() };
        }
        else
        {
            using var key = IdentityKey.LoadOrCreate(KeyPath);
            using var tls = kind == ParticipantKind.Server ? IdentityKey.LoadOrCreate(TlsKeyPath) : null;
            request = request with { Key = key.PublicKey.ToArray(), TlsKey = tls?.PublicKey.ToArray() };
        }

        KitFormat.Save(RequestPath, request);
        return request;
    }

    /// <summary>Installs a verified kit. The first one pins the organiser and the federation.</summary>
    /// <param name="kit">The kit, for this folder's name.</param>
    /// <param name="profileOf">The file of a person's profile, by the federation's name.</param>
    /// <exception cref="CliException">The kit is for other keys, from another organiser, or older. Nothing was written.</exception>
    public Installation Install(Kit kit, Func<string, string> profileOf)
    {
        var roster = SignedRoster.Parse(kit.Roster);
        var kind = KindIn(kit, roster.Content)
            ?? throw new CliException(
                $"This kit was not made for the keys of '{_name}' in {_folder}. "
                    + "Install it in the folder where you ran `demofl kit request`, or send the organiser that folder's request."
            );
        if (AllowsCode && kind != ParticipantKind.Site)
        {
            throw new CliException($"--allow-code is for a site, and this kit is for a {kind.Word()}. Leave it out.");
        }

        kit = kit with { Authority = LatestRenewalOf(kit.Authority) };
        string rosterPath = Path.Combine(_folder, "roster.txt");
        if (File.Exists(rosterPath) && RefusalOf(kit, roster, SignedRoster.Load(rosterPath)) is { } why)
        {
            throw new CliException($"This kit cannot replace the one installed in {_folder}. {why} Ask the organiser for the newest kit.");
        }

        var files = new Dictionary<string, string> { ["ca.crt"] = Pem(kit.Authority) };
        switch (kind)
        {
            case ParticipantKind.Server:
                files[$"{_name}-tls.crt"] = Pem(kit.Certificate);
                files["server.yaml"] = KitTemplates.Server(roster.Content.Servers.First(server => server.Name == _name));
                files[$"demofl-{_name}.service"] = KitTemplates.Unit("server", _name, _folder);
                break;
            case ParticipantKind.Site:
                files["node.yaml"] = KitTemplates.Node(_name);
                files["policy.yaml"] = KitTemplates.Policy;
                files[$"demofl-{_name}.service"] = SiteUnit();
                break;
            case ParticipantKind.Spare:
                files["node.yaml"] = KitTemplates.Spare(_name);
                files[$"demofl-{_name}.service"] = KitTemplates.Unit("node", _name, _folder);
                break;
            default:
                files[profileOf(roster.Content.Federation)] = KitTemplates.Profile(
                    roster.Content,
                    Path.Combine(_folder, "ca.crt"),
                    TokenPath
                );
                break;
        }

        roster.Save(rosterPath);
        string config = Path.Combine(_folder, "server.yaml");
        string? earlier = kind == ParticipantKind.Server && File.Exists(config) ? File.ReadAllText(config) : null;
        var (written, kept) = WriteUnedited(files);
        return new Installation(kind, roster, [rosterPath, .. written], kept)
        {
            Expiries = [.. kit.Expiries()],
            NeedsRestart = earlier is not null && earlier != File.ReadAllText(config),
        };
    }

    private static string Pem(byte[] certificate) => PemEncoding.WriteString("CERTIFICATE", certificate) + "\n";

    private static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static bool Holds(string path, ReadOnlySpan<byte> publicKey)
    {
        using var key = File.Exists(path) ? IdentityKey.Load(path) : null;
        return key is not null && key.PublicKey.Span.SequenceEqual(publicKey);
    }

    private string SiteUnit()
    {
        string present = Path.Combine(_folder, $"demofl-{_name}.service");
        bool hasAllowedCode = File.Exists(present) && File.ReadAllText(present).Contains(KitTemplates.CodePart, StringComparison.Ordinal);
        string unit = KitTemplates.Unit("node", _name, _folder);
        return AllowsCode || hasAllowedCode ? unit + KitTemplates.AllowingCode() : unit;
    }

    private string InKeys(string ending) => Path.Combine(_folder, "keys", _name + ending);

    private string TokenHash() => JoinTokens.HashOf(AdminToken.Read(TokenPath));

    /// <summary>A line "HASH NAME" for each file of the last installation.</summary>
    private HashSet<string> Installed() => File.Exists(RecordPath) ? [.. File.ReadAllLines(RecordPath)] : [];

    /// <summary>The certificate that the last installation wrote to a file; null if the file is missing or edited.</summary>
    private X509Certificate2? InstalledCertificate(string name)
    {
        string path = Path.Combine(_folder, name);
        string text = File.Exists(path) ? File.ReadAllText(path) : "";
        return Installed().Contains($"{HashOf(text)} {name}") ? X509Certificate2.CreateFromPem(text) : null;
    }

    /// <summary>Even a new kit has the CA certificate from before a renewal, if the organiser's folder is an older copy.</summary>
    private byte[] LatestRenewalOf(byte[] authority)
    {
        using var present = InstalledCertificate("ca.crt");
        using var offered = X509CertificateLoader.LoadCertificate(authority);
        bool isSameAuthority = present?.Subject == offered.Subject && present.GetPublicKeyString() == offered.GetPublicKeyString();
        return isSameAuthority && present!.NotAfter > offered.NotAfter ? present.RawData : authority;
    }

    /// <summary>A renewal keeps the roster, so kits with the same roster are ordered by their certificates.</summary>
    private string? RefusalOf(Kit kit, SignedRoster roster, SignedRoster installed) =>
        installed.IsSameAs(roster)
            ? RefusalOf(kit.Certificate, $"{_name}-tls.crt") ?? RefusalOf(kit.Authority, "ca.crt")
            : installed.RefusalOf(roster);

    private string? RefusalOf(byte[] certificate, string name)
    {
        using var present = InstalledCertificate(name);
        if (certificate is [] || present is null)
        {
            return null;
        }

        using var offered = X509CertificateLoader.LoadCertificate(certificate);
        var presentStart = present.NotBefore.ToUniversalTime();
        var offeredStart = offered.NotBefore.ToUniversalTime();
        bool isEarlier = offeredStart < presentStart || (offeredStart == presentStart && offered.NotAfter < present.NotAfter);

        // A certificate from a clock that was ahead must stay replaceable.
        return isEarlier && presentStart <= DateTime.UtcNow ? $"Its certificate is older than the installed {name}." : null;
    }

    /// <summary>The kind under which the roster lists this folder's secrets; null if it does not.</summary>
    private ParticipantKind? KindIn(Kit kit, RosterContent roster)
    {
        var entry = roster.Members.Find(_name);
        var person = roster.People.FirstOrDefault(p => p.Name == _name);
        return entry switch
        {
            null when File.Exists(TokenPath) && person?.TokenHash == TokenHash() => ParticipantKind.Person,
            null => null,
            _ when !Holds(KeyPath, entry.PublicKey.Span) => null,
            { IsServer: false } => entry.Kind(),
            _ when roster.Servers.Any(s => s.Name == _name) && Holds(TlsKeyPath, kit.TlsKey()) => ParticipantKind.Server,
            _ => null,
        };
    }

    /// <summary>Replaces a file only if it still has the hash that the last installation recorded.</summary>
    private (List<string> Written, List<string> Kept) WriteUnedited(Dictionary<string, string> files)
    {
        var installed = Installed();
        List<string> written = [],
            kept = [];
        foreach (var (name, text) in files)
        {
            string path = Path.Combine(_folder, name);
            string present = File.Exists(path) ? File.ReadAllText(path) : text;
            if (present == text || installed.Contains($"{HashOf(present)} {name}"))
            {
                KitFormat.SaveText(path, text);
                written.Add(path);
            }
            else if (!installed.Contains($"{HashOf(text)} {name}"))
            {
                KitFormat.SaveText($"{path}.new", text);
                kept.Add(path);
            }
        }

        KitFormat.SaveText(RecordPath, string.Concat(files.Select(file => $"{HashOf(file.Value)} {file.Key}\n")));
        return (written, kept);
    }
}
