using System.CommandLine;
using DemoFl.Cli.Commands;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Lab.Doctor;
using DemoFl.Node.Connections;
using DemoFl.Protocol;
using DemoFl.Sites;

namespace DemoFl.Cli.Configuration;

/// <summary>Checks a configuration file or profile as its command would use it. It changes nothing and joins no job.</summary>
internal sealed class ConfigDoctor(CancellationToken cancellation)
{
    private const string NewKit = "install the newest kit from the organiser.";

    private readonly FindingList _findings = [];
    private readonly NodeCommand _node = new();
    private readonly InstitutionCommand _institution = new();
    private readonly StatusCommand _status = new();
    private ParseResult _parsed = null!;

    private enum FileKind
    {
        Node,
        Server,
        Institution,
    }

    /// <summary>Checks the file of a server, node or institution. Its keys tell which.</summary>
    public async Task<IReadOnlyList<Finding>> CheckFileAsync(string path)
    {
        FileKind kind = default;
        bool isRead = _findings.Check("config", "correct the file; `demofl config schema KIND` lists the keys.", () =>
        {
            (kind, string command) = KindOf(path);
            Parse(command, $"--config={path}");
            return $"{path}, for `demofl {command}`";
        });
        if (!isRead)
        {
            return _findings;
        }

        if (kind == FileKind.Server)
        {
            await CheckServerAsync(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
        else
        {
            await CheckPartyAsync(isNode: kind == FileKind.Node);
        }

        CheckNodeAuthority(Flags.FederationKey);
        CheckNodeAuthority(ServerOptions.TlsClientCa);
        return _findings;
    }

    public async Task<IReadOnlyList<Finding>> CheckProfileAsync(string name)
    {
        bool isRead = _findings.Check("config", "correct the profile, or install your kit again.", () =>
        {
            Parse("status", $"--profile={name}");
            return Profiles.PathOf(name);
        });
        if (!isRead)
        {
            return _findings;
        }

        var servers = Value<Uri[]>(Flags.Server)!;
        if (await CheckRoutesAsync(servers, PathOf(Flags.TlsCa), PathOf(Flags.TlsCert), PathOf(Flags.TlsKey)))
        {
            await _findings.CheckAsync(
                "token",
                "ask the organiser whether the federation file lists you, with your newest request.",
                async () =>
                {
                    await _status.Server.StatusAsync(_parsed, cancellation);
                    return Finding.Ok("token", "the server admits this user");
                }
            );
        }

        return _findings;
    }

    /// <summary>The command that knows most of the file's keys.</summary>
    private static (FileKind Kind, string Command) KindOf(string path)
    {
        (FileKind Kind, Command Command)[] candidates =
        [
            (FileKind.Node, NodeCommand.Create()),
            (FileKind.Server, ServerCommand.Create()),
            (FileKind.Institution, InstitutionCommand.Create()),
        ];
        var best = candidates.MaxBy(candidate => CountKnownKeys(candidate.Command, path));
        return (best.Kind, best.Command.Name);
    }

    private static int CountKnownKeys(Command command, string path)
    {
        var keys = ConfigOption.KeysOf(command).Select(key => key.Name);
        return new SettingsFile("configuration file", "doctor", keys).Read(path, []).Count;
    }

    private static IEnumerable<Uri> ServersIn(SignedRoster? roster) => roster?.Content.Servers.Select(server => server.Url) ?? [];

    private void Parse(params string[] args)
    {
        _parsed = new ProgramCommand(_node.Build(), ServerCommand.Create(), _institution.Build(), _status.Build()).Read(args);
        if (_parsed.Errors is [var error, ..])
        {
            throw new CliException(error.Message);
        }
    }

    /// <summary>An option's value; the default of its type if the command has no such option.</summary>
    private T? Value<T>(string option) =>
        _parsed.CommandResult.Command.Options.Any(o => o.Name == option) ? _parsed.GetValue<T>(option) : default;

    private string? PathOf(string option) => Value<FileInfo>(option)?.FullName;

    private async Task CheckPartyAsync(bool isNode)
    {
        var keys = Value<DirectoryInfo>(Flags.Keys)!;
        string own = Path.Combine(keys.FullName, Value<string>(Flags.Name)!);
        var roster = CheckMembership($"{own}.key", (Value<DirectoryInfo>(Flags.State) ?? keys).FullName, Value<string>(Flags.Name));
        DataSettings? data = null;
        DataOwner? owner = null;
        try
        {
            data = isNode ? _node.DataOf(_parsed) : _institution.DataOf(_parsed);
        }
        catch (Exception e) when (e is CliException || Refusals.IsExpected(e))
        {
            _findings.Failed("data", e, "correct the keys for the datasets and the runtimes.");
        }

        if (data is not null)
        {
            _findings.Check("policy", "correct the policy; `demofl node policy check FILE` explains it.", () =>
            {
                owner = (isNode ? _node.Owner : _institution.Owner).Read(_parsed, keys, data);
                return PathOf(Flags.Policy) ?? "none, so only the options restrict jobs";
            });
        }

        using var opened = owner;
        CheckPartyDisks(keys, data, isNode);
        if (owner is not null)
        {
            await new DataDoctor(data!, owner, _findings, cancellation).CheckAsync(Value<string>(Flags.Name)!);
        }

        if (isNode)
        {
            CheckPolicyServers(owner, roster);
            var configured = Value<Uri[]>(Flags.Server) ?? [];
            Uri[] servers = [.. configured.Union(ServersIn(roster))];
            if (servers is [])
            {
                _findings.Add(Finding.Fail("server", "none is named.", "set the key server, or use a signed roster with addresses."));
            }

            await CheckRoutesAsync(servers, PathOf(Flags.TlsCa), File.Exists($"{own}.crt") ? $"{own}.crt" : null, $"{own}.key", roster);
        }
    }

    private void CheckPartyDisks(DirectoryInfo keys, DataSettings? data, bool isNode)
    {
        var state = Value<DirectoryInfo>(Flags.State) ?? keys;
        CheckDisk(state.FullName, "the owner's logs and approvals");
        if (!isNode)
        {
            CheckDisk(Value<DirectoryInfo>(Flags.Folder)?.FullName ?? Path.GetFullPath("runs"), "the run");
        }

        foreach (string folder in (data?.Specs.Values ?? []).Select(LogFolderOf).OfType<string>().Distinct())
        {
            CheckDisk(folder, "the disclosure log");
        }
    }

    /// <summary>Null unless the log lies beside the data. That of a read-only folder is in the state folder.</summary>
    private static string? LogFolderOf(string spec)
    {
        try
        {
            string? place = DataSettings.CodePathOf(spec) ?? Learning.Datasets.PlaceOf(spec);
            place = DataSettings.ServicePathOf(spec) is null ? place : null;
            string? folder = Path.Exists(place) ? Path.GetDirectoryName(Storage.Links.TargetOf(Path.GetFullPath(place))) : null;
            return folder is not null && OptionFolder.Unwritable(folder) is null ? folder : null;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The check of the data reports it.
            return null;
        }
    }

    private void CheckDisk(string folder, string content)
    {
        // Some file systems tell no size.
        if (Storage.DiskSpace.Of(OptionFolder.Nearest(folder)) is { Total: > 0 } space)
        {
            _findings.Add(DiskChecks.Room(folder, space.Free, content));
        }
    }

    /// <summary>The node itself refuses an omitted server only once that server coordinates.</summary>
    private void CheckPolicyServers(DataOwner? owner, SignedRoster? roster)
    {
        if (roster is null || owner?.Policy is not { Servers: { } accepted } policy || accepted.Contains(RosterExchange.AnyServer))
        {
            return;
        }

        foreach (var server in roster.Content.Members.Entries.Where(member => member.IsServer))
        {
            if (policy.RefusesServer(server.Name, Hash256.Of(server.PublicKey.Span)).Any())
            {
                string detail = $"it omits the roster's server {server.Name}, so the node refuses jobs while that server coordinates.";
                _findings.Add(Finding.Warn("policy", detail, $"add {server.Name} to the key servers."));
            }
        }
    }

    private async Task CheckServerAsync(string folder)
    {
        string run = Value<DirectoryInfo>(Flags.Folder)!.FullName,
            keyPath = PathOf(Flags.Key) ?? Path.Combine(run, "server.key");
        var roster = CheckMembership(keyPath, run, name: null);
        CheckDisk(run, "the runs");

        // A server has no option for its own CA, but a kit puts it beside the configuration.
        string? authority = Path.Combine(folder, "ca.crt") is var beside && File.Exists(beside) ? beside : null;
        if (PathOf(Flags.TlsCert) is { } certificate)
        {
            _findings.Check("tls", NewKit, () =>
            {
                using var own = PemFiles.LoadOwnCertificate(certificate, PathOf(Flags.TlsKey) ?? certificate);
                return Expiry(CertificateExpiry.OfServer("this server", CertificateExpiry.EndOf(own.Encoded) ?? own.Certificate.NotAfter));
            });
        }

        await CheckRoutesAsync([.. ServersIn(roster)], authority, null, null, roster, needsOne: false);
    }

    private void CheckNodeAuthority(string option)
    {
        if (PathOf(option) is { } path)
        {
            _findings.Check("tls", $"give {option} the CA's certificate.", () =>
            {
                var end = new FederationTrust(PemFiles.LoadCertificates(path)).AuthorityEnd;
                return Expiry(CertificateExpiry.OfAuthority(option, end));
            });
        }
    }

    private static Finding Expiry(CertificateExpiry expiry)
    {
        var now = DateTimeOffset.UtcNow;
        return expiry.IsDue(now)
            ? new Finding("tls", now > expiry.End ? Verdict.Fail : Verdict.Warn, $"{expiry.Detail(now)}.", expiry.Fix)
            : Finding.Ok("tls", expiry.Detail(now));
    }

    private void WarnOf(IEnumerable<CertificateExpiry?> expiries) =>
        _findings.AddRange(expiries.OfType<CertificateExpiry>().Distinct().Select(Expiry).Where(finding => finding.Verdict != Verdict.Ok));

    /// <summary>Checks that the newest roster on this machine lists the key. Returns that roster if it is signed.</summary>
    private SignedRoster? CheckMembership(string keyPath, string state, string? name)
    {
        SignedRoster? signed = null;
        if ((PathOf(Flags.Roster) ?? PathOf(Flags.Peers)) is not { } path)
        {
            if (PathOf(Flags.FederationKey) is null)
            {
                _findings.Add(Finding.Warn("roster", "none, so keys are trusted on first use.", "set the key roster, or install a kit."));
            }

            return null;
        }

        _findings.Check("roster", $"restore the file, or {NewKit}", () =>
        {
            signed = SignedRoster.LoadIfSigned(path) is { } pinned ? Newest(pinned, state) : null;
            var members = signed?.Content.Members ?? (PathOf(Flags.Peers) is null ? Roster.Load(path) : PeersFile.Read(path).Roster);
            using var key = IdentityKey.Load(keyPath);
            string source = signed?.ToString() ?? path;
            var entry = members.Find(key.PublicKey.Span);
            if (entry is null && PathOf(Flags.FederationKey) is not null && signed?.Revokes(key.PublicKey.Span) == false)
            {
                return Finding.Ok("roster", $"{source} does not revoke this key");
            }

            return entry is not null && (name is null ? entry.IsServer : entry.Name == name)
                ? Finding.Ok("roster", $"{source} lists {entry.Name} with this key")
                : Finding.Fail(
                    "roster",
                    $"{source} does not list {name ?? "this server"} with the key {keyPath}.",
                    "correct the name or the key, or ask the organiser to add you."
                );
        });
        return signed;
    }

    /// <summary>Reads a <see cref="RosterStore"/>'s file. Opening the store would write it.</summary>
    private static SignedRoster Newest(SignedRoster pinned, string state)
    {
        string path = RosterStore.PathIn(Path.Combine(state, RosterStore.FolderName), pinned);
        return File.Exists(path) && SignedRoster.Load(path) is var stored && stored.RefusalOf(pinned) is not null ? stored : pinned;
    }

    /// <summary>Returns whether no probe failed.</summary>
    private async Task<bool> CheckRoutesAsync(
        Uri[] servers,
        string? authority,
        string? certificate,
        string? key,
        SignedRoster? roster = null,
        bool needsOne = true
    )
    {
        try
        {
            var authorities = authority is null ? null : PemFiles.LoadCertificates(authority);
            using var own = certificate is null ? null : PemFiles.LoadOwnCertificate(certificate, key ?? certificate);
            var proxy = Value<ServerProxy>(Flags.Proxy) ?? ServerProxy.FromEnvironment;
            var connections = Array.ConvertAll(servers, s => new ServerConnection(s, null)
            {
                Authorities = authorities,
                Own = own,
                Proxy = proxy,
            });
            var findings = await ServerChecks.RunAsync(connections, needsOne, cancellation);
            _findings.AddRange([.. findings, .. roster is null ? [] : await ServerChecks.CompareAsync(roster, connections, cancellation)]);
            WarnOf([.. connections.Select(c => c.ServerExpiry), .. connections.SelectMany(c => c.LocalExpiries())]);
            Array.ForEach(connections, connection => connection.Dispose());
            return findings.All(finding => finding.Verdict != Verdict.Fail);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return _findings.Failed("tls", e, NewKit);
        }
    }
}
