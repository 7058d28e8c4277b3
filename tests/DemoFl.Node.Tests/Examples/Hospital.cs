using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node.Connections;
using DemoFl.Protocol;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node.Tests.Examples;

/// <summary>The example of docs/develop/extending.md: a program of an owner's that takes part by itself, without the command line.</summary>
internal sealed class Hospital(TextWriter output) : INodeObserver
{
    public async Task<string> TakePartAsync(Uri server, string name, string keys, string data, ILogger<Node> logger, CancellationToken stop)
    {
        using var key = IdentityKey.LoadOrCreate(Path.Combine(keys, $"{name}.key"));
        using var turns = new SemaphoreSlim(1);
        using var connection = new ServerConnection(server, tlsAuthority: null);
        var options = new NodeOptions
        {
            Server = server, Name = name, Key = key,
            Trust = new FirstUseTrust(),                          // in earnest: new RosterTrust(Roster.Load("roster.txt"))
            Trainer = new EmbeddedTrainer(name, Datasets.Load(data).Train, turns),  // or an ITrainer of your own
        };
        var (succeeded, reason) = await new Node(options, connection, this, logger).RunAsync(stop);
        return succeeded ? reason : throw new InvalidOperationException(reason);
    }

    public void On(string node, NodeEvent happened) => output.WriteLine($"{node}: {happened}");
}
