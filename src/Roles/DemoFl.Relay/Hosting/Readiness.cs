using DemoFl.Relay.Services;
using DemoFl.Coordinator.Storage;
using Microsoft.Extensions.Logging;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// Whether nodes are well sent here, for probes: the process has not begun to stop, and its folder can be written, down to the disk. Looks every
/// <see cref="Interval"/>, and tells by the health service under the name <see cref="Service"/> and by <see cref="IsReady"/>. One of several servers that hold a run is ready
/// when it is one of a majority and has what they agreed on, whichever coordinates: who replaces servers one by one waits for that, and must not wait for more. Thread-safe.
/// </summary>
internal sealed class Readiness : IDisposable
{
    /// <summary>Its name at the health service; the empty name there says that the process is alive.</summary>
    public const string Service = "ready";

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>Between two looks at the other servers.</summary>
    public static readonly TimeSpan ServersInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HealthService _health;
    private readonly string _probe;
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;
    private readonly ITimer _timer;
    private ITimer? _serversTimer;
    private string? _disk = "the disk has not been checked yet";
    private string? _servers;
    private string? _certificate;
    private bool _ended;
    private bool _hasJustLapsed;
    private int _looking;

    public Readiness(HealthService health, ServerSettings settings, TimeProvider clock, ILogger<Readiness> logger)
    {
        (_health, _probe, _logger, _clock) = (health, Path.Combine(settings.Folder, RunFiles.Probe), logger, clock);
        _servers = settings.Colleagues.Count > 0 ? "the other servers have not connected yet" : null;
        _timer = clock.CreateTimer(static self => ((Readiness)self!).Look(), this, Interval, Interval);
    }

    public bool IsReady { get; private set; }

    /// <summary>Whether the process has begun to stop.</summary>
    public bool HasEnded => Volatile.Read(ref _ended);

    /// <summary>Whether this server reaches a majority of its cluster and has caught up.</summary>
    public bool IsInSync => Volatile.Read(ref _servers) is null;

    /// <summary>Returns the expiry of the certificate that clients verify; null without one.</summary>
    public Func<DateTimeOffset>? CertificateEnds { get; set; }

    /// <summary>Looks now.</summary>
    public void Look()
    {
        bool hasExpired = CertificateEnds?.Invoke() < _clock.GetUtcNow();
        Say(ref _certificate, hasExpired ? "its TLS certificate has expired; install a renewed one" : null);
        if (Interlocked.Exchange(ref _looking, 1) != 0)
        {
            Say(ref _disk, "the disk has not answered since the last check");
            return;
        }

        Say(ref _disk, Objection());
        Volatile.Write(ref _looking, 0);
    }

    /// <summary>Asks from now on what the other servers have against this one, too.</summary>
    public void Ask(Func<string?> servers) =>
        _serversTimer = _clock.CreateTimer(_ => SayOfServers(servers()), null, TimeSpan.Zero, ServersInterval);

    /// <summary>The process stops: not ready from now on.</summary>
    public void End()
    {
        lock (_gate)
        {
            _ended = true;
            Tell(false);
        }
    }

    public void Dispose()
    {
        _timer.Dispose();
        _serversTimer?.Dispose();
    }

    private string? Objection()
    {
        try
        {
            using var file = new FileStream(_probe, FileMode.Create, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose);
            file.WriteByte(0);
            file.Flush(flushToDisk: true);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    /// <summary>A busy follower is often behind at one look, so only a second objection in a row is a warning.</summary>
    private void SayOfServers(string? objection)
    {
        lock (_gate)
        {
            bool warns = _hasJustLapsed;
            _hasJustLapsed = IsReady && objection is not null;
            Say(ref _servers, objection, warns);
        }
    }

    private void Say(ref string? known, string? objection)
    {
        lock (_gate)
        {
            Say(ref known, objection, warns: known is null);
        }
    }

    private void Say(ref string? known, string? objection, bool warns)
    {
        known = objection;
        if (warns && objection is not null && !_ended)
        {
            Log.NotReady(_logger, objection);
        }

        Tell(_disk is null && _servers is null && _certificate is null && !_ended);
    }

    private void Tell(bool ready)
    {
        IsReady = ready;
        _health.SetStatus(Service, ready ? ServingStatus.Serving : ServingStatus.NotServing);
    }
}
