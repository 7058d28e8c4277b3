using System.Net;
using DemoFl.Identity;
using DemoFl.Relay;

namespace DemoFl.Sdk;

/// <summary>A server with a job queue, as <c>demofl server --service</c> runs it.</summary>
internal sealed class ServerService(FederationServerOptions options, ILoggerFactory loggers) : RoleService
{
    private readonly LibraryCall _call = new(FederationServerOptions.Names, loggers)
    {
        IsService = true,
        IgnoredCodes = [.. options.IgnoreWarnings],
    };

    protected override Task RunAsync(CancellationToken stop) => _call.RunAsync(HostAsync, progress: null, stop);

    private async Task<int> HostAsync()
    {
        string folder = OptionValues.FullPath(options.Folder);
        string token = OptionValues.FullPath(options.AdminTokenFile) ?? Path.Combine(folder, ReadyServer.TokenFileName);
        using var key = ReadyServer.OpenFolder(folder, OptionValues.FullPath(options.KeyFile));
        var settings = SettingsOf(key, folder, token);
        ReadyServer.Require(settings);
        WarnOfExposure(settings);
        var ready = new ReadyServer(settings, token, new EventLines(_ => { }), LogLevel.None, ExitWithInput: false)
        {
            Logging = _call.Loggers.Configure,
            Stop = _call.Token,
            Started = OnListening,
        };
        await using var held = JobHost.Lock(folder);
        return await JobHost.RunAsync(ready);
    }

    private void OnListening(HostedServer server)
    {
        Obstacle = () => server.IsReady!() ? null : "It is stopping, its folder cannot be written, or its certificate has expired.";
        _call.Report(new(server.Greeting(server.Pages is null ? $"{server.Address}" : $"{server.Address}, pages on {server.Pages}")));
        options.OnListening?.Invoke(server.Address);
        Started();
    }

    private void WarnOfExposure(ServerSettings settings)
    {
        string?[] files =
        [
            options.KeyFile,
            options.RosterFile,
            options.FederationKeyFile,
            options.TlsCertificateFile,
            options.TlsKeyFile,
            options.TlsClientCaFile,
            options.JoinTokensFile,
            options.AdminTokenFile,
        ];
        var folders = files.Select(file => Path.GetDirectoryName(OptionValues.FullPath(file))).OfType<string>().Append(settings.Folder);
        DiagnosticSink.Report(ServerExposure.OfConsole(settings));
        DiagnosticSink.Report(ServerExposure.OfSigningKeys(settings.Address, folders), ServerExposure.OfFolder(settings.Folder));
    }

    private ServerSettings SettingsOf(IdentityKey key, string folder, string token)
    {
        if (!IPAddress.TryParse(options.Listen, out var address))
        {
            throw new CliException($"--listen {options.Listen} is not an IP address, such as 127.0.0.1 or 0.0.0.0.");
        }

        var certificate = TrustFiles.Certificate(
            OptionValues.FullPath(options.TlsCertificateFile),
            OptionValues.FullPath(options.TlsKeyFile)
        );
        return new ServerSettings
        {
            Address = address,
            Port = options.Port,
            HttpPort = options.HttpPort,
            HttpTls = options.HttpTls,
            IsHttpTrusted = options.HttpTrusted,
            HttpRequiresToken = options.HttpRequireToken,
            Chain = certificate?.LoadChain(),
            CertificateFiles = certificate,
            ClientAuthority = OptionValues.FullPath(options.TlsClientCaFile) is { } clients
                ? FederationTrust.Follow(clients, FileWarnings.For(clients))
                : null,
            Insecure = options.Insecure,
            Key = key,
            Trust = TrustFiles.Read(OptionValues.FullPath(options.RosterFile), OptionValues.FullPath(options.FederationKeyFile), () =>
                Path.Combine(folder, RosterStore.FolderName)
            ),
            TrustsFirstUse = options.TrustOnFirstUse,
            Tokens = OptionValues.FullPath(options.JoinTokensFile) is { } tokens ? JoinTokens.Load(tokens) : null,
            AdminToken = AdminToken.LoadOrCreate(token),
            Folder = folder,
            KeptJobs = options.KeepJobs is { } kept ? OptionValues.InRange("--keep-jobs", kept, 1, int.MaxValue) : null,
            TimeSlice = options.TimeSlice is { } slice ? JobHost.CheckedSlice(slice) : null,
            HasPrivateJobs = options.PrivateJobs,
        };
    }
}
