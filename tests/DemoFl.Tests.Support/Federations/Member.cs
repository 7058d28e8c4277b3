using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Protocol;

namespace DemoFl.Tests;

/// <summary>A node of a test: its identity, its connection, what it reported and how it ended.</summary>
internal sealed class Member : INodeObserver, IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly IdentityKey _key;
    private readonly ServerConnection _connection;
    private readonly Node.Node _node;

    public Member(NodeOptions options, LogBook log, TimeProvider? clock, ServerProxy? proxy = null, X509Certificate2? authority = null)
    {
        _key = options.Key;
        Options = options with
        {
            Policy = options.Policy with
            {
                OwnerObjection = spec =>
                {
                    Specs.Add(spec);
                    return options.Policy.OwnerObjection?.Invoke(spec);
                },
            },
        };
        _connection = new ServerConnection(options.Server, authority) { Proxy = proxy ?? ServerProxy.FromEnvironment };
        _node = new Node.Node(Options, _connection, this, log.CreateLogger<Node.Node>(), clock ?? PatientClock.Shared);
        Completion = RunAsync();
    }

    public NodeOptions Options { get; }

    public NodeId Id => new(new Hash256(_key.Id.Span));

    /// <summary>Why it is at no server now, for probes.</summary>
    public string? Absence => _node.Absence;

    /// <summary>The lists of parties that it has fetched.</summary>
    public FetchedParties Parties => _connection.Parties;

    public EventLog<NodeEvent> Events { get; } = new();

    /// <summary>Called by the node's loop before it goes on.</summary>
    public Action<NodeEvent>? Meanwhile { get; set; }

    /// <summary>What this node was told of each round, declined or not.</summary>
    public EventLog<RoundSpec> Specs { get; } = new();

    public Task<(bool Succeeded, string Reason)> Completion { get; }

    public static Incarnation NewIncarnation() => new(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)));

    public void On(string node, NodeEvent happened)
    {
        Events.Add(happened);
        Meanwhile?.Invoke(happened);
    }

    /// <summary>Ends the node without a word to the server.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        try
        {
            await Completion;
        }
        catch (Exception e) when (e is OperationCanceledException or NodeRefusedException or Grpc.Core.RpcException or ArgumentException)
        {
            // How it ended is for the test that cares.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _connection.Dispose();
        _key.Dispose();
        _stop.Dispose();
    }

    private async Task<(bool Succeeded, string Reason)> RunAsync()
    {
        await using var memories = new RunMemories();
        return await _node.RunAsync(memories, _stop.Token);
    }
}
