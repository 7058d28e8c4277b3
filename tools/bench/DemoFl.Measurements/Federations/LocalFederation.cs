using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Relay;
using DemoFl.Relay.Hosting;
using DemoFl.Sharing;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Measurements.Federations;

/// <summary>A real server and real nodes with a connection each, over sockets, in this process.</summary>
internal static class LocalFederation
{
    /// <summary>Long enough that nothing times out.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromHours(1);

    /// <summary>Masked aggregation with three leaders and all nodes in every round.</summary>
    /// <param name="nodes">N.</param>
    /// <param name="rounds">Rounds to commit.</param>
    /// <param name="model">Its name; that of an external one is <see cref="TrainingPlan.ExternalModel"/>.</param>
    /// <param name="parameters">d.</param>
    /// <param name="epochs">Local epochs.</param>
    public static CoordinatorRules RulesOf(int nodes, int rounds, string model, int parameters, int epochs = 1) =>
        new(
            default,
            Leaders: 3,
            ElectionMode.First,
            ElectionWindow: TimeSpan.FromMilliseconds(500),
            KeyDeadline: Patience,
            nodes,
            Fraction: 1,
            KMin: 3,
            Layout.Masked,
            new EncodingRules(RingBits: 32, Clip: 0.5, MaxSampleCount: 1000, Lanes.LossFractionBits, Encoding.MinClip, Encoding.MaxClip),
            new TrainingPlan(model, parameters, epochs, BatchSize: 10, LearningRate: 0.05, Momentum: 0, WeightDecay: 0, Seed: 1),
            UploadDeadline: Patience,
            CloseDeadline: Patience,
            rounds
        );

    /// <summary>Gives a job without options those of clipped averaging, because nodes refuse rounds without details.</summary>
    public static Job Detailed(Job job)
    {
        var clipped = new TrainingOptions(job.Parameters.Tensors.Count) { IsExact = false };
        return job with { Rules = job.Rules with { Options = job.Rules.Options ?? clipped } };
    }

    /// <summary>Runs a job to its end, one node a trainer.</summary>
    /// <param name="job">The job.</param>
    /// <param name="trainers">By the nodes' names.</param>
    /// <param name="watch">Observes the server's rounds.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <returns>Null when it succeeded, else why not.</returns>
    public static async Task<string?> RunAsync(
        Job job,
        IReadOnlyDictionary<string, ITrainer> trainers,
        Watch watch,
        CancellationToken cancellation
    )
    {
        string folder = Directory.CreateTempSubdirectory("demofl-").FullName;
        using var key = IdentityKey.Create();
        try
        {
            var settings = new ServerSettings
            {
                Key = key,
                Trust = new FirstUseTrust(),
                Folder = Path.Combine(folder, "run"),
            };
            await using var server = await Server.StartAsync(settings, Detailed(job), watch, _ => { });
            Task[] nodes = [.. trainers.Select(t => NodeAsync(t.Key, t.Value, server.Address, job.Rules.Layout, cancellation))];
            var (succeeded, reason) = await server.Completion.WaitAsync(cancellation);
            await Task.WhenAll(nodes);
            return succeeded ? null : reason;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Options for a node with trust on first use.</summary>
    public static NodeOptions NodeOf(Uri server, string name, IdentityKey key, ITrainer trainer) =>
        new()
        {
            Server = server,
            Name = name,
            Key = key,
            Trust = new FirstUseTrust(),
            Trainer = trainer,
            Incarnation = new Incarnation(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16))),
        };

    private static async Task NodeAsync(string name, ITrainer trainer, Uri server, Layout layout, CancellationToken cancellation)
    {
        using var key = IdentityKey.Create();
        using var connection = new ServerConnection(server, tlsAuthority: null);
        var options = NodeOf(server, name, key, trainer) with { Policy = new NodePolicy(AllowPlain: layout == Layout.Plain) };
        await using var memories = new RunMemories();
        var node = new DemoFl.Node.Node(options, connection, new Watch(), NullLogger<DemoFl.Node.Node>.Instance);
        await node.RunAsync(memories, cancellation);
    }
}
