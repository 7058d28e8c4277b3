using DemoFl.Identity;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Presence;

/// <summary>
/// Refuses nodes with another version of the protocol, and keeps the names of those that must upgrade. The refusal precedes the proof, so
/// anybody can claim a name: only valid ones are kept, and only the newest. Thread-safe.
/// </summary>
internal sealed class VersionCheck
{
    public const int MaxNames = 256;

    private readonly Lock _gate = new();
    private readonly List<string> _outdated = [];

    /// <summary>The names of the nodes that must upgrade, sorted.</summary>
    public string[] Outdated
    {
        get
        {
            lock (_gate)
            {
                return [.. _outdated.Order(StringComparer.Ordinal)];
            }
        }
    }

    /// <summary>The reason that a site is absent if its node must upgrade; otherwise null.</summary>
    public string? ReasonFor(string name) => Outdated.Contains(name) ? "must upgrade: refused for an earlier protocol version" : null;

    /// <exception cref="Grpc.Core.RpcException">The request has another version.</exception>
    public void Require(JoinRequest request)
    {
        if (request.ProtocolVersion == JoinStatement.CurrentVersion)
        {
            return;
        }

        if (request.ProtocolVersion < JoinStatement.CurrentVersion && request.Credentials?.Name is { } name && NodeName.IsValid(name))
        {
            Add(name);
        }

        throw VersionRefusal.Of(request.ProtocolVersion);
    }

    /// <summary>Forgets the name of a node that has authenticated, and so has upgraded.</summary>
    public void Remove(string name)
    {
        lock (_gate)
        {
            _outdated.Remove(name);
        }
    }

    private void Add(string name)
    {
        lock (_gate)
        {
            _outdated.Remove(name);
            _outdated.Add(name);
            if (_outdated.Count > MaxNames)
            {
                _outdated.RemoveAt(0);
            }
        }
    }
}
