using System.Globalization;
using System.Net.Sockets;
using DemoFl.Coordinator.Storage;
using DemoFl.Protocol;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Pages;
using DemoFl.Relay.Peers;
using DemoFl.Relay.Services;
using DemoFl.Relay.Telemetry;
using DemoFl.Relay.Tls;
using DemoFl.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// A server's ports, with what guards them. Listens for the life of the process; calls go to the run that is <see cref="Current"/>.
/// </summary>
internal sealed class Listener : IAsyncDisposable
{
    /// <summary>For calls to end by themselves when the server stops.</summary>
    private static readonly TimeSpan ShutdownPatience = TimeSpan.FromSeconds(5);

    private readonly WebApplication _web;
    private readonly ServerMeter? _meter;

    private Listener(WebApplication web, ServerSettings settings)
    {
        _web = web;

        // Once and here: what outlives the listener by a moment, such as a timer that looks after connections, may still ask for them.
        (Current, Readiness) = (web.Services.GetRequiredService<CurrentRun>(), web.Services.GetRequiredService<Readiness>());
        Members = web.Services.GetRequiredService<ServerMembers>();
        Current.Removed = Members.Nodes;
        if (settings is { Trust: Identity.RosterTrust roster, ClientKeys: null })
        {
            Current.Attendance = new Presence.RosterAttendance(roster, Current, web.Services.GetRequiredService<TimeProvider>());
        }

        var addresses = web.Urls.Select(url => new Uri(url)).ToArray();
        Address = addresses[0];
        Pages = settings.HttpPort is null ? null : addresses[1];

        // Peers pin each other's keys, so the expiry of their self-signed certificates does not matter.
        var expiry = settings.ClientKeys is null ? CertificateEnds : null;
        Readiness.CertificateEnds = expiry;
        Readiness.Look();
        if (!settings.IsClusterPort)
        {
            _meter = new ServerMeter(settings.Folder, Current, expiry, web.Services.GetRequiredService<TimeProvider>());
        }
    }

    /// <summary>Where nodes connect, as http or https URL with the real port.</summary>
    public Uri Address { get; }

    /// <summary>Where the HTTP/1.1 pages are, or null.</summary>
    public Uri? Pages { get; }

    internal CurrentRun Current { get; }

    internal Readiness Readiness { get; }

    internal TokenStore Tokens => _web.Services.GetRequiredService<TokenStore>();

    internal ServerMembers Members { get; }

    internal AuditLog Audit => _web.Services.GetRequiredService<AuditLog>();

    /// <summary>When the TLS certificate expires that new connections are shown; null without TLS.</summary>
    private Func<DateTimeOffset>? CertificateEnds
    {
        get
        {
            // Looked up once: meters are read until the run is over, and this listener may have ended before.
            var watch = _web.Services.GetRequiredService<ServerSettings>().Chain is null ? null : _web.Services.GetRequiredService<CertificateWatch>();
            return watch is null ? null : () => watch.Current.NotAfter;
        }
    }

    /// <summary>For the streams that stay open.</summary>
    internal KeepAlives KeepAlives => _web.Services.GetRequiredService<KeepAlives>();

    /// <summary>Where log lines go.</summary>
    public ILoggerFactory Loggers => _web.Services.GetRequiredService<ILoggerFactory>();

    /// <param name="settings">Where to listen, and how.</param>
    /// <param name="auditPath">Where to write down who was refused.</param>
    /// <param name="logging">Where log lines go.</param>
    /// <param name="clock">For deadlines.</param>
    /// <param name="services">Further services than a run's; null for none.</param>
    /// <param name="map">Maps them.</param>
    /// <exception cref="IOException">A port is taken or not allowed; the message says what to do.</exception>
    public static async Task<Listener> StartAsync(
        ServerSettings settings, string auditPath, Action<ILoggingBuilder> logging, TimeProvider clock, Action<IServiceCollection>? services = null,
        Action<WebApplication>? map = null)
    {
        PoolThreads.Prepare();
        var web = Build(settings, auditPath, logging, clock, services);
        map?.Invoke(web);
        try
        {
            await web.StartAsync();
            web.Services.GetRequiredService<HealthService>().SetStatus("", Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus.Serving);
            return new Listener(web, settings);
        }
        catch (Exception e)
        {
            await web.DisposeAsync();
            if (e is not (IOException or SocketException))
            {
                throw;
            }

            string http = settings.HttpPort is { } port ? $" or {settings.Address}:{port}" : "";
            throw new IOException(
                $"Cannot listen on {settings.Address}:{settings.Port}{http}: {e.GetBaseException().Message}. "
                + "Stop what uses the port, or choose another.",
                e);
        }
    }

    /// <summary>Coordinates a run, whose nodes connect here, to its end or to that of this process's office.</summary>
    /// <exception cref="IOException">Something durable could not be made so.</exception>
    /// <exception cref="OperationCanceledException">Another coordinates.</exception>
    public async Task CoordinateAsync(Job job, IDurableRun durable, RunProgress progress, IRunObserver observer, CancellationToken office)
    {
        // An institution has one dataset, which its owner names beside the job.
        job = job with { Description = job.Description with { Dataset = "" } };
        using var run = new LiveRun(
            _web.Services.GetRequiredService<ServerSettings>(), job, durable, progress, observer, this, _web.Services.GetRequiredService<TimeProvider>());
        Current.Run = run;
        try
        {
            await run.RunAsync(CancellationToken.None, office);
        }
        finally
        {
            Current.Run = null;
        }
    }

    /// <summary>Ends a node's session. It may join again.</summary>
    public void Disconnect(NodeId node) => Current.Run?.Sessions.Find(node)?.Close();

    /// <summary>Probes hear from now on that nodes are not well sent here.</summary>
    public void EndReadiness() => Readiness.End();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _meter?.Dispose();
        Current.Attendance?.Dispose();
        await _web.StopAsync();
        await _web.DisposeAsync();
    }

    private static WebApplication Build(
        ServerSettings settings, string auditPath, Action<ILoggingBuilder> logging, TimeProvider clock, Action<IServiceCollection>? services)
    {
        var builder = BareHost.CreateBuilder();
        logging(builder.Logging);
        var connections = new ConnectionTable();
        builder.Logging.AddProvider(new KestrelReasons(connections))
            .AddFilter<KestrelReasons>(null, LogLevel.None).AddFilter<KestrelReasons>(KestrelReasons.Categories, LogLevel.Debug);
        KestrelSetup.Apply(builder.WebHost, settings);
        builder.Services.AddSingleton(clock).AddSingleton<KeepAlives>().AddSingleton(settings.Limits).AddSingleton(connections)
            .AddSingleton(provider => new AuditLog(new AuditFile(auditPath, AuditFile.DefaultMaxBytes), clock, provider.GetRequiredService<ILogger<AuditLog>>()))
            .AddSingleton(settings).AddSingleton<CertificateWatch>().AddSingleton<ServerHandshake>()
            .AddSingleton<ConnectionGate>().AddSingleton<AccessGate>().AddSingleton<CallWatch>().AddSingleton<CurrentRun>().AddSingleton<HttpPages>()
            .AddSingleton<TokenStore>().AddSingleton<Authenticator>().AddSingleton<TokenService>()
            .AddSingleton<ServerMembers>().AddSingleton<RosterService>()
            .AddSingleton<PageAccess>().AddSingleton<ResultPages>().AddSingleton<ReaderPolicy>().AddSingleton<JobOperations>()
            .AddSingleton<LiveUpdates>().AddSingleton<Operations>().AddSingleton<MetricsText>().AddSingleton<Readiness>();

        // For a service that is not named here, gRPC would load a compiler of expressions to make one for each call.
        builder.Services.AddSingleton<CoordinatorCalls>().AddSingleton<HealthService>().AddTransient(provider => provider.GetRequiredService<CurrentRun>().Require().Relay);
        builder.Services.AddSingleton<Presence.StandByService>().AddSingleton<StatusWarnings>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = ShutdownPatience);
        builder.Logging.AddFilter(ExceptionInterceptor.Category, LogLevel.None);
        builder.Services.AddSingleton<ExceptionInterceptor>().AddGrpc(grpc =>
        {
            CallLimits.Set(grpc);
            grpc.Interceptors.Add<ExceptionInterceptor>();

            // What no service saw is about the caller's bytes, and the audit wants to know.
            grpc.EnableDetailedErrors = true;
        });
        services?.Invoke(builder.Services);
        var web = builder.Build();
        if (settings.HttpPort is not null)
        {
            web.Services.GetRequiredService<MetricsText>().Begin();
        }

        var (watch, pages) = (web.Services.GetRequiredService<CallWatch>(), web.Services.GetRequiredService<HttpPages>());

        // A program that embeds the server may have a culture, and Kestrel's threads do not inherit that of the caller, nor its sink.
        var sink = DiagnosticSink.Current;
        web.Use((http, next) =>
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            DiagnosticSink.Current = sink;
            return next(http);
        });
        web.Use((http, next) => http.Features.GetRequiredFeature<PeerConnection>().Port == PortKind.Pages ? pages.RunAsync(http) : watch.RunAsync(http, next));
        web.MapGrpcService<CoordinatorCalls>();
        web.MapGrpcService<RelayService>();
        web.MapGrpcService<HealthService>();
        web.MapGrpcService<RosterService>();
        if (settings.AdminToken is not null)
        {
            web.MapGrpcService<TokenService>();
        }

        return web;
    }
}
