using System.Net;
using DemoFl.Institution.Tests.Alliances;
using DemoFl.Node.Connections;
using DemoFl.Relay;
using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Tests.Hostile;

/// <summary>
/// A hostile 64 KiB frame costs every service little. Services are discovered from the real servers, so one added without
/// <see cref="Wire.GuardedBinder"/> fails here.
/// </summary>
[Collection(nameof(AloneCollection))]
[Long]
public sealed class ServiceCostTests(ITestOutputHelper output) : FolderTests
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(bytes => bytes, bytes => bytes);

    private readonly HashSet<string> _served = [];

    [Fact]
    public async Task Frame_ToAnyMethodOfAnyService_CostsLittle()
    {
        await AskServerOfJobsAsync();
        await AskInstitutionAsync();

        Assert.Equal(
            AccessTable.Rules.Where(r => r.Value.Running != Role.Nobody).Select(r => r.Key).Order(StringComparer.Ordinal),
            _served.Order(StringComparer.Ordinal)
        );
    }

    private async Task AskServerOfJobsAsync()
    {
        var door = new OpenDoor();
        using var key = IdentityKey.Create();
        var settings = new ServerSettings
        {
            Key = key,
            Trust = new FirstUseTrust(),
            Folder = Folder.Path,
            AdminToken = new AdminToken(new string('t', AdminToken.MinLength)),
        };
        await using var server = await JobServer.StartAsync(settings, new IdleDesk(), door.Configure);
        using var channel = GrpcChannel.ForAddress(server.Address);
        await AskAsync(door, channel);
    }

    private async Task AskInstitutionAsync()
    {
        // The peers are down: nothing answers at their listed addresses.
        using var nobody = new TakenPort();
        using var nobodyElse = new TakenPort();
        IdentityKey[] keys = [IdentityKey.Create(), IdentityKey.Create(), IdentityKey.Create()];
        Uri[] places = [new("https://itself:1"), new($"https://127.0.0.1:{nobody.Number}"), new($"https://127.0.0.1:{nobodyElse.Number}")];
        var settings = new InstitutionSettings
        {
            Peers = new PeerList("test", [.. keys.Select((key, i) => new Peer($"m{i}", places[i], key.PublicKey))]),
            Key = keys[0],
            Address = IPAddress.Loopback,
            Folder = Folder["m0"],
            Trainer = StubTrainer.Moving((_, _) => 0, 10),
            Farewell = TimeSpan.Zero,
        };
        var door = new OpenDoor();
        var job = Rules.JobOf(Alliance.Rules(rounds: 1));
        var observer = new Alliances.Member(() => settings, job, new LogBook(LogLevel.Error));
        await using (var institution = await Institution.StartAsync(settings, job, observer, door.Configure))
        {
            using var certificate = keys[1].CertifySelf("m1", DateTimeOffset.UtcNow);
            using var connection = new ServerConnection(institution.Address, keys[0].PublicKey, certificate);
            await AskAsync(door, connection.Control);
        }

        Array.ForEach(keys, k => k.Dispose());
    }

    private async Task AskAsync(OpenDoor door, GrpcChannel channel)
    {
        foreach (var service in door.Methods.Where(m => _served.Add(m.Method.FullName)).GroupBy(m => m.Method.ServiceName))
        {
            var most = default(Cost);
            int frames = 0;
            foreach (var method in service.Select(m => m.Method))
            {
                foreach (var (name, bytes) in CostlyFrames.Of(method.GetType().GenericTypeArguments[0]))
                {
                    var cost = await Cost.OfAsync(() => SendAsync(channel, method, bytes));
                    cost.AssertLittle($"{method.FullName}, {name}");
                    most = most.Or(cost);
                    frames++;
                }
            }

            output.WriteLine($"{service.Key}: {frames} frames, at most {most}");
        }
    }

    /// <summary>On the wire, a unary call is a stream of one message.</summary>
    private static async Task SendAsync(GrpcChannel channel, IMethod method, byte[] message)
    {
        var call = new Method<byte[], byte[]>(MethodType.Unary, method.ServiceName, method.Name, Bytes, Bytes);
        var ending = await Assert.ThrowsAsync<RpcException>(() =>
            channel.CreateCallInvoker().AsyncUnaryCall(call, null, default, message).ResponseAsync
        );
        Assert.True(ending.StatusCode is OpenDoor.Read or StatusCode.Internal, $"{method.FullName} ended with {ending.Status}");
    }

    private sealed class IdleDesk : IJobDesk
    {
        public Job Make(IReadOnlyDictionary<string, string> settings) => throw new JobRefusedException("none here");

        public IRunObserver Observe(TextWriter events) => throw new InvalidOperationException();

        public void Conclude(TextWriter events, JobOutcome outcome) { }
    }
}
