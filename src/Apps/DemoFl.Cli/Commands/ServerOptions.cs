using System.CommandLine;
using System.Net;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Relay;
using DemoFl.Relay.Peers;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary>Address, trust and storage options of the commands that run a server. Each command needs its own instance.</summary>
internal sealed class ServerOptions
{
    public const string TlsClientCa = "--tls-client-ca";

    private readonly Option<string> _listen = new(Flags.Listen)
    {
        HelpName = "ADDRESS",
        Description = "Address to listen on.",
        DefaultValueFactory = _ => "127.0.0.1",
    };
    private readonly Option<int> _port = new(Flags.Port)
    {
        Description = "gRPC port; 0 picks a free one.",
        DefaultValueFactory = _ => 7070,
    };
    private readonly Option<int?> _httpPort = new(Flags.HttpPort)
    {
        Description = "Port of the web console and the other HTTP pages (/, /status.json, /healthz, /readyz, /metrics). Default: disabled.",
    };
    private readonly Option<bool> _httpTls = new("--http-tls")
    {
        Description = "Serve the HTTP port over TLS, with the certificate of --tls-cert.",
    };
    private readonly Option<bool> _httpTrusted = HostWarnings.HttpTrusted();
    private readonly Option<bool> _httpRequireToken = new("--http-require-token")
    {
        Description = "Show results in the console only with a token, also to the server's own user on this machine.",
    };
    private readonly Option<DirectoryInfo> _folder = new FolderOption(Flags.Folder, "runs/server")
    {
        Description = "Run folder: journal and checkpoints.",
    };

    private readonly Option<bool> _resume = new(Flags.Resume) { Description = "Resume the run in the folder." };
    private readonly Option<bool> _startOrResume = new("--start-or-resume")
    {
        Description = "Resume the run in the folder, or start one if there is none. For services that restart automatically.",
    };

    private readonly TlsOptions _tls = new(
        "TLS certificate (PEM), including any intermediate CA certificates. Reloaded when the file changes."
    );
    private readonly Option<FileInfo?> _tlsClientAuthority = new(TlsClientCa)
    {
        Description = "Require mutual TLS: admit only clients with a certificate from this CA (see `demofl keys node --ca`).",
    };

    private readonly Option<FileInfo?> _key = new(Flags.Key)
    {
        Description = "The server's signing key; created at first start. Default: server.key in the run folder.",
    };
    private readonly Option<FileInfo?> _tokens = new("--tokens") { Description = "File of join tokens (see `demofl keys token`)." };
    private readonly Option<FileInfo?> _adminTokenFile = new("--admin-token-file")
    {
        Description =
            "Admin token file; created if missing. The token lets operators read the status remotely, and pause or end the run or remove nodes in the web console.",
    };

    private readonly Option<int> _vectorMemory = new("--vector-memory-mb")
    {
        Description =
            "Memory for uploaded vectors, in MiB. The excess spills to an encrypted file in the run folder. "
            + "A model of 16 MiB or more gets at most 256 MiB, unless this is above the default.",
        DefaultValueFactory = _ => 1024,
    };

    private readonly Option<int> _maxConnections = new("--max-connections")
    {
        Description = "The most open connections on the gRPC port. A node process opens up to three.",
        DefaultValueFactory = _ => HostLimits.DefaultMaxConnections,
    };

    private readonly Option<KeptCheckpoints> _keepCheckpoints = SharedOptions.KeepCheckpoints();
    private readonly Option<bool> _insecure = SharedOptions.Insecure();
    private readonly Option<bool> _json = SharedOptions.Json();
    private readonly Option<LogLevel> _level = SharedOptions.Log();
    private readonly Option<bool> _exitWithInput = SharedOptions.ExitWithInput();
    private readonly TrustOptions _trust = new();

    public TlsOptions Tls => _tls;

    /// <summary>The options that make sense only for a server.</summary>
    public IEnumerable<Option> ServingOptions => Own.Except([_json]).Concat(_trust.Options);

    private Option[] Own =>
        [
            _listen,
            _port,
            _httpPort,
            _httpTls,
            _httpTrusted,
            _httpRequireToken,
            _folder,
            _resume,
            _startOrResume,
            _tlsClientAuthority,
            _key,
            _tokens,
            _adminTokenFile,
            _vectorMemory,
            _maxConnections,
            _keepCheckpoints,
            _insecure,
            _json,
            _level,
            _exitWithInput,
        ];

    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    /// <summary>Adds these options to a command.</summary>
    public void AddTo(Command command)
    {
        foreach (var option in Own)
        {
            command.Options.Add(option);
        }

        _tls.AddTo(command);
        _trust.AddTo(command);
    }

    /// <summary>Whether <c>--resume</c> was given explicitly.</summary>
    public bool IsResume(ParseResult parsed) => parsed.GetValue(_resume);

    public bool MayResume(ParseResult parsed) => IsResume(parsed) || parsed.GetValue(_startOrResume);

    /// <summary>Prepares the folder, key and settings, then runs the server.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="hasOperators">Whether to create an admin token even if no token file is named.</param>
    /// <param name="run">Runs the server to completion and returns the exit code.</param>
    /// <exception cref="CliException">A precondition failed; the server was not started.</exception>
    public async Task<int> RunAsync(ParseResult parsed, bool hasOperators, Func<ReadyServer, Task<int>> run)
    {
        string folder = parsed.GetValue(_folder)!.FullName;
        if (parsed.GetValue(_resume) && !Directory.Exists(folder))
        {
            throw new CliException($"There is no run to resume in {folder}. Start one without --resume.");
        }

        using var key = ReadyServer.OpenFolder(folder, parsed.GetValue(_key)?.FullName);
        var events = parsed.GetValue(_json) ? new EventLines(CommandContext.Current.Output) : null;
        string? token = AdminTokenPath(parsed, folder, hasOperators);
        var settings = Settings(parsed, key, folder, token);
        if (events is not null)
        {
            settings = settings with { OnCertificate = events.On };
        }

        ReadyServer.Require(settings);
        WarnOfExposure(parsed, settings);
        var level = parsed.GetValue(_level);
        bool exitsWithInput = parsed.GetValue(_exitWithInput);
        return await run(new ReadyServer(settings, token, events, level, exitsWithInput));
    }

    /// <summary>The named token file, or else one in the run folder; null if nobody needs a token.</summary>
    private string? AdminTokenPath(ParseResult parsed, string folder, bool hasOperators)
    {
        if (parsed.GetValue(_adminTokenFile) is { } named)
        {
            return named.FullName;
        }

        bool needsToken = hasOperators || parsed.GetValue(_httpRequireToken);
        return needsToken ? Path.Combine(folder, ReadyServer.TokenFileName) : null;
    }

    private bool Resumes(ParseResult parsed, string folder)
    {
        if (IsResume(parsed))
        {
            return true;
        }

        return parsed.GetValue(_startOrResume) && RunPlace.HoldsRun(folder);
    }

    private void WarnOfExposure(ParseResult parsed, ServerSettings settings)
    {
        var fileOptions = ServingOptions.Concat(_tls.Options).OfType<Option<FileInfo?>>();
        var parents = fileOptions.Select(option => parsed.GetValue(option)?.DirectoryName);
        var folders = parents.OfType<string>().Append(settings.Folder);
        DiagnosticSink.Report(ServerExposure.OfConsole(settings));
        DiagnosticSink.Report(ServerExposure.OfSigningKeys(settings.Address, folders));

        // A parent process has chosen the folder of a local run.
        if (!parsed.GetValue(_exitWithInput))
        {
            DiagnosticSink.Report(ServerExposure.OfFolder(settings.Folder));
        }
    }

    private ServerSettings Settings(ParseResult parsed, IdentityKey key, string folder, string? token) =>
        new()
        {
            Address = IPAddress.TryParse(parsed.GetValue(_listen), out var address)
                ? address
                : throw new CliException($"--listen {parsed.GetValue(_listen)} is not an IP address, such as 127.0.0.1 or 0.0.0.0."),
            Port = parsed.GetValue(_port),
            HttpPort = parsed.GetValue(_httpPort),
            HttpTls = parsed.GetValue(_httpTls),
            IsHttpTrusted = parsed.GetValue(_httpTrusted),
            HttpRequiresToken = parsed.GetValue(_httpRequireToken),
            Chain = _tls.Files(parsed)?.LoadChain(),
            CertificateFiles = _tls.Files(parsed),
            ClientAuthority = parsed.GetValue(_tlsClientAuthority) is { } clients
                ? FederationTrust.Follow(clients.FullName, FileWarnings.For(clients.FullName))
                : null,
            Insecure = parsed.GetValue(_insecure),
            Key = key,
            Trust = _trust.Read(parsed, () => Path.Combine(folder, RosterStore.FolderName)),
            TrustsFirstUse = _trust.AllowsFirstUse(parsed),
            Tokens = parsed.GetValue(_tokens) is { } tokens ? JoinTokens.Load(tokens.FullName) : null,
            AdminToken = token is null ? null : AdminToken.LoadOrCreate(token),
            Folder = folder,
            Resume = Resumes(parsed, folder),
            Limits = new HostLimits { MaxConnections = OwnData.InRange(parsed, _maxConnections, 1, HostLimits.HighestMaxConnections) },
            OlderCheckpoints = parsed.GetValue(_keepCheckpoints).Older,
            VectorMemoryBudget = parsed.GetValue(_vectorMemory) * 1024L * 1024,
        };
}
