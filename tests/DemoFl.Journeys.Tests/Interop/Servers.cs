using DemoFl.Identity;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace DemoFl.Interop.Tests;

/// <summary>
/// Two test servers and their connection details: one awaits the nodes of a seven-round run, the other has a submitted job.
/// </summary>
internal sealed class Servers : RunningServer, IJobDesk
{
    private static readonly string Token = new('t', AdminToken.MinLength);

    private readonly TemporaryFolder _place;
    private JobServer _jobs = null!;

    private Servers(TemporaryFolder place)
        : base(place["run"], SevenRounds, LogLevel.Error) => _place = place;

    private static Job SevenRounds => Some.Job(Some.Rules(rounds: 7));

    /// <summary>The arguments for a client's command line.</summary>
    public string[] Arguments { get; private set; } = [];

    public static async Task<Servers> StartAsync(bool tls, string job)
    {
        var servers = new Servers(new TemporaryFolder());
        await servers.StartServerAsync(s => s with { Chain = tls ? new(TestTls.Certificate) : null, AdminToken = new AdminToken(Token) });
        servers._jobs = await JobServer.StartAsync(servers.Used with { Folder = servers._place["jobs"] }, servers, _ => { });
        using var channel = GrpcChannel.ForAddress(
            servers._jobs.Address,
            new GrpcChannelOptions { HttpHandler = TestTls.Handler(), DisposeHttpClient = true }
        );
        await new V1.Jobs.JobsClient(channel).SubmitAsync(new V1.JobSubmission { Name = job }, new CallOptions(JobCalls.Headers(Token)));

        string messages = servers._place.Write("messages", Messages().ToByteArray());
        string authority = servers._place.Write("ca.pem", TestTls.Certificate.ExportCertificatePem());
        servers.Arguments =
        [
            servers.Address.Authority,
            servers._jobs.Address.Authority,
            Token,
            messages,
            .. tls ? [authority] : Array.Empty<string>(),
        ];
        return servers;
    }

    public Job Make(IReadOnlyDictionary<string, string> settings) => SevenRounds;

    public IRunObserver Observe(TextWriter events) => this;

    public void Conclude(TextWriter events, JobOutcome outcome) { }

    public override async ValueTask DisposeAsync()
    {
        await _jobs.DisposeAsync();
        await base.DisposeAsync();
        _place.Dispose();
    }

    /// <summary>Descriptors of protos/, their imports and gRPC's status types, so that other languages need no protobuf compiler.</summary>
    private static FileDescriptorSet Messages()
    {
        var files = new List<FileDescriptor>();
        Array.ForEach(
            [
                V1.CoordinatorReflection.Descriptor,
                V1.JobsReflection.Descriptor,
                Grpc.Health.V1.HealthReflection.Descriptor,
                Google.Rpc.StatusReflection.Descriptor,
                Google.Rpc.ErrorDetailsReflection.Descriptor,
            ],
            Add
        );
        return new FileDescriptorSet { File = { files.Select(f => f.ToProto()) } };

        void Add(FileDescriptor file)
        {
            foreach (var imported in file.Dependencies)
            {
                Add(imported);
            }

            if (!files.Contains(file))
            {
                files.Add(file);
            }
        }
    }
}
