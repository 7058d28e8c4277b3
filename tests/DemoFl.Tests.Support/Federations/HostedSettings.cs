using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Identity;
using DemoFl.Relay;
using DemoFl.Sites;

namespace DemoFl.Tests;

/// <summary>The shape of a <see cref="HostedFederation"/>.</summary>
internal sealed record HostedSettings
{
    /// <summary>The test's folder; null for a new one in memory, which ends with the federation.</summary>
    public TemporaryFolder? Folder { get; init; }

    /// <summary>The sites that the topic's helpers start and ask.</summary>
    public string[] Sites { get; init; } = [];

    /// <summary>The sites on a roster that the server and the nodes follow; null to trust on first use.</summary>
    public string[]? Roster { get; init; }

    /// <summary>Whether all nodes use the folders keys and state. Otherwise each has one folder, with its name.</summary>
    public bool SharesFolders { get; init; }

    /// <summary>The server's key, which the federation disposes; null for a new one.</summary>
    public IdentityKey? Key { get; init; }

    /// <summary>The path of a service's admin token; null for the file token in the folder.</summary>
    public string? TokenFile { get; init; }

    /// <summary>Receives the server's log.</summary>
    public LogBook? Log { get; init; }

    public Func<ServerSettings, ServerSettings> Server { get; init; } = settings => settings;

    /// <summary>The policy of each owner who is given no other.</summary>
    public OwnerPolicy? Policy { get; init; }

    /// <summary>Makes a node's datasets from the path of its name in the folder.</summary>
    public Func<string, DataSettings> Data { get; init; } = path => TableAt($"{path}.csv");

    /// <summary>Sets the options that all nodes share.</summary>
    public Func<NodeHost, NodeHost> Node { get; init; } = host => host;

    public static DataSettings TableAt(string spec) => new(new Dictionary<string, string> { [""] = spec }, new(), 1);
}
