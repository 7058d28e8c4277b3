using System.Security.Cryptography;
using System.Text.Json;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Tests;

/// <summary>A server with scripted nodes.</summary>
internal sealed class TestServer : RunningServer
{
    private readonly string _audit;
    private readonly List<IDisposable> _owned = [];

    private TestServer(string folder, Job job)
        : base(folder, job, LogLevel.Warning) => _audit = Path.Combine(folder, "audit.jsonl");

    public static async Task<TestServer> StartAsync(
        string folder,
        Job? job = null,
        Func<ServerSettings, ServerSettings>? change = null,
        TimeProvider? clock = null
    )
    {
        var server = new TestServer(folder, job ?? Some.Job(Some.Rules(nodes: 100)));
        await server.StartServerAsync(change, clock);
        return server;
    }

    /// <summary>Opens a separate connection.</summary>
    public GrpcChannel Connect()
    {
        var channel = GrpcChannel.ForAddress(Address, new GrpcChannelOptions { HttpHandler = TestTls.Handler(), DisposeHttpClient = true });
        _owned.Add(channel);
        return channel;
    }

    public async Task<ScriptedNode> JoinAsync(string name, IdentityKey? key = null)
    {
        // The TLS channel binding of the node's proof.
        var binding = Used.Chain is { } chain ? new Hash256(chain.Certificate.GetCertHash(HashAlgorithmName.SHA256)) : default;
        var node = await ScriptedNode.JoinAsync(Connect(), name, binding, key);
        _owned.Add(node);
        return node;
    }

    /// <summary>
    /// Waits for the first audit line of a kind whose reason contains the text. Wakes on log lines, which follow the audit write.
    /// </summary>
    public async Task<JsonElement> AuditedAsync(string kind, string reason, string? what = null)
    {
        while (true)
        {
            foreach (var line in AuditReader.Lines(_audit))
            {
                if (
                    line.GetProperty("kind").GetString() == kind
                    && line.TryGetProperty("reason", out var told)
                    && told.GetString()!.Contains(reason, StringComparison.Ordinal)
                    && (what is null || line.GetProperty("what").GetString() == what)
                )
                {
                    return line;
                }
            }

            await Log.NextAsync<LogLine>();
        }
    }

    public override ValueTask DisposeAsync()
    {
        foreach (var owned in Enumerable.Reverse(_owned))
        {
            owned.Dispose();
        }

        return base.DisposeAsync();
    }
}
