using DemoFl.Identity;
using DemoFl.Relay;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using Microsoft.Extensions.Logging;

namespace DemoFl.Tests;

/// <summary>
/// A real server and nodes that stay, in this process. The server is a job service, or has no queue so that the test starts and suspends
/// each job itself.
/// </summary>
internal sealed partial class HostedFederation : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new(Timeouts.Hang);
    private readonly HostedSettings _settings;
    private readonly IdentityKey _key;
    private readonly Roster? _roster;
    private ServerSettings _serverSettings;
    private JobServer? _service;
    private Listener? _listener;

    private HostedFederation(HostedSettings settings)
    {
        _settings = settings;
        _key = settings.Key ?? IdentityKey.Create();
        Folder = settings.Folder ?? TemporaryFolder.InMemory();
        _roster = settings.Roster is null ? null : RosterOf(settings.Roster);
        _serverSettings = new ServerSettings
        {
            Key = _key,
            Trust = NewTrust(),
            Folder = Folder.Path,
            Port = 0,
        };
    }

    public TemporaryFolder Folder { get; }

    public string[] Sites => _settings.Sites;

    public Uri Address => _service?.Address ?? _listener!.Address;

    public CurrentRun Current => _service?.Current ?? _listener!.Current;

    /// <summary>Cancelled at disposal, or when the test hangs.</summary>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>Starts a job service, without nodes.</summary>
    public static Task<HostedFederation> StartServiceAsync(HostedSettings settings) => StartAsync(settings, hasQueue: true);

    /// <summary>Starts a server for <see cref="RunJobAsync"/>, without nodes.</summary>
    public static Task<HostedFederation> StartServerAsync(HostedSettings settings) => StartAsync(settings, hasQueue: false);

    public async ValueTask DisposeAsync()
    {
        _service?.Stop();
        await _stop.CancelAsync();
        await StopNodesAsync();
        await Task.WhenAll(_drivers.Select(driver => driver.DisposeAsync().AsTask()));
        if (_service is not null)
        {
            await _service.DisposeAsync();
        }

        if (_listener is not null)
        {
            await _listener.DisposeAsync();
        }

        _key.Dispose();
        _stop.Dispose();
        if (_settings.Folder is null)
        {
            Folder.Dispose();
        }
    }

    private static async Task<HostedFederation> StartAsync(HostedSettings settings, bool hasQueue)
    {
        var federation = new HostedFederation(settings);
        try
        {
            await (hasQueue ? federation.ServeAsync() : federation.ListenAsync());
            return federation;
        }
        catch
        {
            await federation.DisposeAsync();
            throw;
        }
    }

    private async Task ServeAsync()
    {
        var token = AdminToken.LoadOrCreate(TokenFile);
        _serverSettings = _settings.Server(_serverSettings with { Folder = Folder["server"], AdminToken = token });
        Directory.CreateDirectory(_serverSettings.Folder);
        _service = await JobServer.StartAsync(_serverSettings, new JobDesk(), ConfigureLog);
    }

    private async Task ListenAsync()
    {
        _serverSettings = _settings.Server(_serverSettings);
        _listener = await Listener.StartAsync(_serverSettings, Folder["audit.jsonl"], ConfigureLog, TimeProvider.System);
    }

    private void ConfigureLog(ILoggingBuilder logging) => _settings.Log?.Configure(logging);

    private Roster RosterOf(string[] sites)
    {
        var roster = Roster.Empty.With(new RosterEntry("hub", _key.PublicKey, IsServer: true));
        foreach (string site in sites)
        {
            Directory.CreateDirectory(KeysOf(site));
            using var key = IdentityKey.LoadOrCreate(Path.Combine(KeysOf(site), $"{site}.key"));
            roster = roster.With(new RosterEntry(site, key.PublicKey));
        }

        return roster;
    }

    private ITrustPolicy NewTrust() => _roster is null ? new FirstUseTrust() : new RosterTrust(_roster);
}
