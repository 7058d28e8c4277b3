using DemoFl.Identity;
using DemoFl.Relay;
using DemoFl.Relay.Hosting;
using Microsoft.Extensions.Logging;

namespace DemoFl.Tests;

/// <summary>
/// A real in-process server on an ephemeral port, with its events and logs. Disposal fails the test if any error was logged.
/// </summary>
/// <param name="folder">The run folder.</param>
/// <param name="job">The job to run.</param>
/// <param name="level">The minimum log level.</param>
internal abstract class RunningServer(string folder, Job job, LogLevel level) : RunLog, IAsyncDisposable
{
    /// <summary>The timeout for every wait.</summary>
    public static readonly TimeSpan Patience = Timeouts.Hang;

    private readonly IdentityKey _key = IdentityKey.Create();
    private Server? _server;

    public EventLog<LogLine> Log => Book.Lines;

    public Server Server => _server!;

    /// <summary>The current or last listening address.</summary>
    public Uri Address { get; private set; } = null!;

    public ReadOnlyMemory<byte> ServerPublicKey => _key.PublicKey;

    protected LogBook Book { get; } = new(level);

    protected ServerSettings Used { get; private set; } = null!;

    public static ServerSettings Settings(string folder, IdentityKey key) =>
        new()
        {
            Key = key,
            Trust = new FirstUseTrust(),
            Folder = folder,
        };

    /// <summary>Starts or restarts the server on the same folder.</summary>
    public async Task StartServerAsync(Func<ServerSettings, ServerSettings>? with = null, TimeProvider? clock = null)
    {
        var settings = Settings(folder, _key);
        Used = with?.Invoke(settings) ?? settings;
        _server = await Server.StartAsync(Used, job, this, Book.Configure, clock ?? PatientClock.Shared);
        Address = _server.Address;
    }

    /// <summary>Disposes a server that has stopped or crashed.</summary>
    public async Task FellServerAsync()
    {
        await Server.DisposeAsync();
        _server = null;
    }

    /// <summary>Waits for the run to end and returns the reason.</summary>
    public async Task<string> FinishAsync(bool succeeded)
    {
        var (outcome, reason) = await Server.Completion.WaitAsync(Patience);
        Assert.True(outcome == succeeded, reason);
        return reason;
    }

    public virtual async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await FellServerAsync();
        }

        _key.Dispose();
        Book.Dispose();
        Assert.True(Book.Errors.Length == 0, string.Join(Environment.NewLine, Book.Errors.Take(3)));
    }
}
