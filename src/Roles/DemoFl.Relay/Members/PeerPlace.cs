using System.Net;
using DemoFl.Identity;
using DemoFl.Institution;

namespace DemoFl.Relay.Members;

/// <summary>A peer's identity, storage and network settings.</summary>
internal record PeerPlace
{
    /// <summary>All peers, including this one.</summary>
    public required PeerList Peers { get; init; }

    /// <summary>This institution's identity; owned by the caller.</summary>
    public required IdentityKey Key { get; init; }

    /// <summary>The folder for durable state.</summary>
    public required string Folder { get; init; }

    /// <summary>The address to listen on; all interfaces by default, since peers are remote.</summary>
    public IPAddress Address { get; init; } = IPAddress.Any;

    /// <summary>The port to listen on; 0 takes a free one.</summary>
    public int Port { get; init; }

    /// <summary>The port of the HTTP/1.1 pages; 0 takes a free one, null has none.</summary>
    public int? HttpPort { get; init; }

    /// <summary>The proxy for reaching peers; taken from the environment by default.</summary>
    public ServerProxy Proxy { get; init; } = ServerProxy.FromEnvironment;

    /// <summary>Heartbeat interval, 500 ms by default.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Times the heartbeats and the silence of peers.</summary>
    internal TimeProvider Clock { get; init; } = TimeProvider.System;
}
