using DemoFl.Relay.Hosting;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Tests;

/// <summary>A service with test-defined methods, behind the production middleware.</summary>
internal sealed class ScriptedJobs : V1.Jobs.JobsBase, IAsyncDisposable
{
    private static readonly string Token = new('t', AdminToken.MinLength);

    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly LogBook _log = new(LogLevel.Error);
    private Listener _listener = null!;
    private Task? _stop;

    /// <summary>The handler for List and Follow.</summary>
    public Func<ServerCallContext, Task> Work { get; set; } = _ => Task.CompletedTask;

    public Uri Address => _listener.Address;

    /// <summary>Logged errors. Complete once the server has stopped.</summary>
    public IReadOnlyList<string> Errors => _log.Errors;

    /// <summary>The header that authorises a call.</summary>
    public static (string Name, string Value) Authorization => ("authorization", $"Bearer {Token}");

    /// <summary>The headers of a client's call.</summary>
    public static (string Name, string Value)[] Headers => [.. JobCalls.Headers(Token).Select(header => (header.Key, header.Value))];

    public static CallOptions Call => new(JobCalls.Headers(Token));

    public static async Task<ScriptedJobs> StartAsync(string folder, bool isLocalRun = false)
    {
        var jobs = new ScriptedJobs();
        var settings = TestServer.Settings(folder, jobs._key) with { AdminToken = new AdminToken(Token), IsLocalRun = isLocalRun };
        jobs._listener = await Listener.StartAsync(
            settings,
            Path.Combine(folder, "audit.jsonl"),
            jobs._log.Configure,
            TimeProvider.System,
            services => services.AddSingleton(jobs),
            web => web.MapGrpcService<ScriptedJobs>()
        );
        return jobs;
    }

    public override async Task<JobList> List(JobListRequest request, ServerCallContext context)
    {
        await Work(context);
        return new JobList();
    }

    public override Task Follow(JobNumber request, IServerStreamWriter<JobEventLine> responseStream, ServerCallContext context) =>
        Work(context);

    public GrpcChannel Connect() => GrpcChannel.ForAddress(Address);

    /// <summary>Stops the server: calls in progress may finish.</summary>
    public Task StopAsync() => _stop ??= _listener.DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _key.Dispose();
    }
}
