using DemoFl.Hosting.Processes;
using DemoFl.Identity;

namespace DemoFl.Hosting.Kits;

/// <summary>The texts of the files that installing a kit writes.</summary>
internal static class KitTemplates
{
    public const string Policy = """
        # This site's policy. It is yours: no kit overwrites your edits. Check it with `demofl node policy check policy.yaml`.
        # A key that is left out has its default, which `demofl node policy check --help` lists.
        layouts: masked       # secure aggregation only
        min-leaders: 2
        min-k: 3              # at least three sites in every sum
        level: strict         # the weakest protection accepted for queries
        # subjects: [statistics, regression]   # tasks allowed besides training; none by default
        # columns: [age, dose, outcome]        # the only columns that may be read
        # max-rounds-a-day: 500

        """;

    /// <summary>The line of deploy/systemd/job-code.conf from which on a unit can end with it.</summary>
    public const string CodePart = "# Lets a node start bubblewrap";

    /// <summary>The line of the units in deploy/systemd from which on they apply to any installation.</summary>
    private const string CommonPart = "# 130 is a stop on request.";

    public static string Node(string name) =>
        $"""
            # Options of `demofl node`. Paths are relative to this file. The servers' addresses are in the roster.
            name: "{name}"
            data: data.csv        # your table; or replace this line with `trainer: unix:trainer.sock`
            policy: policy.yaml
            keys: keys
            roster: roster.txt
            tls-ca: ca.crt
            stay: true
            # page: 7080               # the owner's page; `demofl node steward NAME --config node.yaml` makes a sign-in key
            # train-unasked: true      # train for any job of the server, without `demofl approve`
            # require-approval: true   # ask also about the tasks that the policy allows
            # approve-roster: true     # trust new members only after `demofl approve`
            # proxy: http://proxy.example:3128

            """;

    public static string Spare(string name) =>
        $"""
            # Options of `demofl node`. Paths are relative to this file. The servers' addresses are in the roster.
            name: "{name}"
            no-data: true         # this node only leads
            keys: keys
            roster: roster.txt
            tls-ca: ca.crt
            stay: true
            # approve-roster: true     # trust new members only after `demofl approve`
            # proxy: http://proxy.example:3128

            """;

    public static string Server(RosterServer server)
    {
        string listen = (server.Url.HostNameType, server.Url.IsLoopback) switch
        {
            (UriHostNameType.Dns, true) => "127.0.0.1",
            (_, true) => server.Url.IdnHost,
            (UriHostNameType.IPv6, _) => "::",
            _ => "0.0.0.0",
        };
        return $"""
            # Options of `demofl server`. Paths are relative to this file.
            service: true
            time-slice: 10m       # long jobs take turns
            # private-jobs: true  # others see a job only if it names them in `readers`
            listen: "{listen}"
            port: {server.Url.Port}
            folder: run
            key: keys/{server.Name}.key
            tls-key: keys/{server.Name}-tls.key
            tls-cert: {server.Name}-tls.crt
            roster: roster.txt
            {(
                server.PeerUrl is null ? "" : "cluster: roster.txt\n"
            )}# http-port: 8080     # the console and metrics; keep this port on the operator's network
            # http-tls: true
            # http-require-token: true   # also from this machine, as behind a reverse proxy

            """;
    }

    public static string Profile(RosterContent roster, string authority, string token) =>
        OptionLine.Of("server", roster.Servers.Select(server => server.Url.OriginalString))
        + OptionLine.Of("tls-ca", authority)
        + OptionLine.Of("token-file", token);

    /// <summary>A systemd unit that runs this program as this user, with the restarts and sandbox of the shipped units.</summary>
    public static string Unit(string command, string name, string folder)
    {
        string common = Shipped($"{command}.service");
        string[] line = [.. ChildProcess.Program, command, Flags.Config, Path.Combine(folder, $"{command}.yaml")];

        // SELinux lets systemd start env, but no program in a home folder. env would take a path with '=' for a variable.
        if (!line[0].Contains('=', StringComparison.Ordinal))
        {
            line = ["/usr/bin/env", .. line];
        }

        // systemd expands variables in ExecStart.
        var words = line.Select(word => Quote(word).Replace("$", "$$", StringComparison.Ordinal));

        // The folder may be in a home folder, which ProtectHome=yes would hide.
        common = common[common.IndexOf(CommonPart, StringComparison.Ordinal)..]
            .Replace("ProtectHome=yes", "ProtectHome=read-only", StringComparison.Ordinal);
        return $"""
            # Copy this file to /etc/systemd/system, then run: systemctl enable --now demofl-{name}
            [Unit]
            Description=DemoFl {command} {name}
            Wants=network-online.target
            After=network-online.target time-sync.target

            [Service]
            User={Environment.UserName}
            ExecStart={string.Join(' ', words)}
            SyslogIdentifier=demofl
            ReadWritePaths={Quote(folder)}

            {common}
            """;
    }

    /// <summary>The end of a node's unit that lets it run a job's code. Its settings override the earlier ones.</summary>
    public static string AllowingCode()
    {
        string dropIn = Shipped("job-code.conf");
        return $"\n{dropIn[dropIn.IndexOf(CodePart, StringComparison.Ordinal)..]}";
    }

    private static string Shipped(string name)
    {
        using var shipped = new StreamReader(typeof(KitTemplates).Assembly.GetManifestResourceStream(name)!);
        return shipped.ReadToEnd().ReplaceLineEndings("\n");
    }

    /// <summary>One word, as systemd.syntax(7) and systemd.unit(5) escape it.</summary>
    private static string Quote(string word)
    {
        var escaped = word.Select(c =>
            c switch
            {
                '\\' or '"' => $"\\{c}",
                '%' => "%%",
                < ' ' => $"\\x{(int)c:x2}",
                _ => $"{c}",
            }
        );
        return $"\"{string.Concat(escaped)}\"";
    }
}
