using Grpc.AspNetCore.Server;
using Grpc.Net.Client;

namespace DemoFl.Wire;

/// <summary>Limits messages to <see cref="WireLimits.MaxMessageBytes"/>, compressed and decompressed, on clients and servers.</summary>
internal static class CallLimits
{
    /// <summary>Configures a server.</summary>
    public static void Set(GrpcServiceOptions options)
    {
        options.MaxReceiveMessageSize = WireLimits.MaxMessageBytes;
        options.MaxSendMessageSize = WireLimits.MaxMessageBytes;
        options.CompressionProviders = [new BoundedGzip()];
    }

    /// <summary>Configures a client channel, with a reconnect backoff of at most one second.</summary>
    public static void Set(GrpcChannelOptions options)
    {
        options.MaxReceiveMessageSize = WireLimits.MaxMessageBytes;
        options.MaxSendMessageSize = WireLimits.MaxMessageBytes;
        options.CompressionProviders = [new BoundedGzip()];

        // Nodes do their own backoff. By default the channel would fail calls for up to two minutes without trying to connect.
        options.InitialReconnectBackoff = TimeSpan.FromMilliseconds(100);
        options.MaxReconnectBackoff = TimeSpan.FromSeconds(1);
    }
}
