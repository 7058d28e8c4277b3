using System.IO.Pipelines;
using DemoFl.Relay.Peers;
using DemoFl.Relay.Tls;
using DemoFl.Wire;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Relay.Hosting;

/// <summary>Listeners and their limits. HTTP/2 alone on the gRPC port: without TLS one port cannot speak both versions.</summary>
internal static class KestrelSetup
{
    /// <summary>Connections that are just being refused by the gate, and told to the audit, before Kestrel would turn them away in silence.</summary>
    private const int ConnectionsBeingRefused = 256;

    private const int GrpcPrefixBytes = 5;

    /// <summary>
    /// What is taken from a socket before it has been worked on; the system's buffer holds the rest. Kestrel stays with a connection for as long as it has something of it: with its usual
    /// megabyte, a hundred uploads keep their threads, and a leader's answer waits for one.
    /// </summary>
    private const int ReadAheadBytes = UploadThrottle.TurnBytes;

    public static void Apply(IWebHostBuilder host, ServerSettings settings) => host.UseKestrelHttpsConfiguration()
        .ConfigureServices(services => services.AddSingleton<IMemoryPoolFactory<byte>, BlockPool>())
        .UseSockets(sockets =>
        {
            sockets.MaxReadBufferSize = ReadAheadBytes;

            // Each of Kestrel's own queues is worked off by one thread: a beat would wait behind the uploads that it shares one with, however many threads are free.
            sockets.IOQueueCount = 0;
        })
        .ConfigureKestrel(kestrel =>
        {
            Limit(kestrel.Limits, settings.Limits, UploadWindow.BytesOf(settings));
            Listen(kestrel, settings);
        });

    private static void Listen(KestrelServerOptions kestrel, ServerSettings settings)
    {
        kestrel.AddServerHeader = false;
        kestrel.Listen(settings.Address, settings.Port, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            InTurns(listen);
            Through(listen, (gate, connection, next) => gate.RunGrpcAsync(connection, next));
            if (settings.Chain is not null)
            {
                UseTls(listen);
            }
        });
        if (settings.HttpPort is { } port)
        {
            kestrel.Listen(settings.Address, port, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                Through(listen, (gate, connection, next) => gate.RunPagesAsync(connection, next));
                if (settings.HttpTls)
                {
                    UseTls(listen);
                }
            });
        }
    }

    private static void UseTls(ListenOptions listen)
    {
        Through(listen, (gate, connection, next) => gate.RunUnshakenAsync(connection, next));
        listen.UseHttps(listen.ApplicationServices.GetRequiredService<ServerHandshake>().Callback);
        listen.Use(next => connection => ConnectionGate.RunShakenAsync(connection, next));
    }

    /// <summary>A turn makes work for about two processors: one reads the socket while the other takes what came. Few uploads leave threads over for all else.</summary>
    private static void InTurns(ListenOptions listen)
    {
        var turns = new UploadThrottle(Math.Max(1, Environment.ProcessorCount / 2), few: PoolThreads.Least * 3 / 4, PipeScheduler.ThreadPool, TimeProvider.System);
        listen.Use(next => connection =>
        {
            connection.Transport = turns.Over(connection.Transport);
            return next(connection);
        });
    }

    private static void Through(ListenOptions listen, Func<ConnectionGate, ConnectionContext, ConnectionDelegate, Task> middleware) => listen.Use(next =>
    {
        var gate = listen.ApplicationServices.GetRequiredService<ConnectionGate>();
        return connection => middleware(gate, connection, next);
    });

    /// <summary>
    /// For both ports. Streams of gRPC lift the limits on a body's size and pace for themselves: each of their messages has its own limit, and
    /// each read and write its own deadline.
    /// </summary>
    private static void Limit(KestrelServerLimits kestrel, HostLimits limits, int streamWindowBytes)
    {
        kestrel.MaxConcurrentConnections = limits.MaxConnections + limits.MaxPageConnections + ConnectionsBeingRefused;
        kestrel.MaxConcurrentUpgradedConnections = 0;
        kestrel.MaxRequestBodySize = WireLimits.MaxMessageBytes + GrpcPrefixBytes;
        kestrel.MaxRequestLineSize = limits.MaxRequestLineBytes;
        kestrel.MaxRequestHeadersTotalSize = limits.MaxHeadersBytes;
        kestrel.MaxRequestHeaderCount = limits.MaxHeaders;
        kestrel.RequestHeadersTimeout = limits.RequestHeadersDeadline;
        kestrel.KeepAliveTimeout = limits.KeepAlive;
        kestrel.MinRequestBodyDataRate = new MinDataRate(limits.MinBytesPerSecond, limits.RateGrace);

        // On HTTP/2 it would end a connection for one slow stream among many; pages ask for it themselves.
        kestrel.MinResponseDataRate = null;
        kestrel.Http2.MaxStreamsPerConnection = limits.MaxStreamsPerConnection;
        kestrel.Http2.MaxFrameSize = limits.MaxFrameBytes;
        kestrel.Http2.HeaderTableSize = limits.HeaderTableBytes;
        kestrel.Http2.MaxRequestHeaderFieldSize = limits.MaxHeadersBytes;
        kestrel.Http2.InitialStreamWindowSize = streamWindowBytes;
        kestrel.Http2.InitialConnectionWindowSize = UploadWindow.StreamsPerConnection * streamWindowBytes;
        kestrel.Http2.KeepAlivePingDelay = limits.Ping;
        kestrel.Http2.KeepAlivePingTimeout = limits.Ping;
    }
}
