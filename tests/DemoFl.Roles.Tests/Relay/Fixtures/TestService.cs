using DemoFl.Coordinator.Events;
using DemoFl.Relay.Jobs;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests;

/// <summary>A job service on a fake clock, whose jobs have plain rounds with one scripted node.</summary>
internal sealed class TestService : IJobDesk, IAsyncDisposable
{
    public static readonly TimeSpan GatherDeadline = TimeSpan.FromMinutes(30);

    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly List<IDisposable> _owned = [];
    private JobServer _server = null!;
    private HttpClient _pages = null!;
    private GrpcChannel _channel = null!;

    public FakeTimeProvider Clock { get; } = Some.Clock();

    /// <summary>While this is set, writing a job's events fails as on a full disk.</summary>
    public bool IsDiskFull { get; set; }

    /// <summary>The rules of every job.</summary>
    public CoordinatorRules Rules { get; set; } =
        Some.Rules(nodes: 1, rounds: 2) with
        {
            MaxConsecutiveAborts = 2,
            UploadDeadline = TimeSpan.FromDays(1),
        };

    /// <summary>The sites that every job names.</summary>
    public string[] Sites { get; set; } = [];

    /// <summary>Changes every job.</summary>
    public Func<Job, Job> Adapt { get; set; } = job => job;

    public LogBook Log { get; } = new(LogLevel.Information);

    public DemoFl.Relay.Hosting.CurrentRun Current => _server.Current;

    public Uri Pages => _server.Pages!;

    public V1.Coordinator.CoordinatorClient Coordinator => new(_channel);

    public CallInvoker Invoker => _channel.CreateCallInvoker();

    public V1.Jobs.JobsClient Jobs => new(_channel);

    public AccessTokens.AccessTokensClient Tokens => new(_channel);

    public static async Task<TestService> StartAsync(
        string folder,
        ITrustPolicy? trust = null,
        bool hasPrivateJobs = false,
        CoordinatorRules? rules = null,
        TimeSpan? slice = null
    )
    {
        var service = new TestService();
        service.Rules = rules ?? service.Rules;
        string token = ScriptedJobs.Authorization.Value.Split(' ')[1];
        var settings = TestServer.Settings(folder, service._key) with { HttpPort = 0, AdminToken = new AdminToken(token) };
        settings = settings with { Trust = trust ?? settings.Trust, HasPrivateJobs = hasPrivateJobs, TimeSlice = slice };
        service._server = await JobServer.StartAsync(settings, service, service.Log.Configure, service.Clock);
        service._channel = GrpcChannel.ForAddress(service._server.Address);
        service._pages = new HttpClient { BaseAddress = service._server.Pages };
        service._pages.DefaultRequestHeaders.Authorization = new("Bearer", token);
        service._pages.DefaultRequestHeaders.ConnectionClose = true;
        return service;
    }

    public Task<JobEntry> SubmitAsync() => Jobs.SubmitAsync(new JobSubmission { Name = "job" }, ScriptedJobs.Call);

    public Task<JobEntry> ShowAsync(uint job) => Jobs.ShowAsync(new JobNumber { Number = job }, ScriptedJobs.Call).ResponseAsync;

    public Task<FederationStatus> StatusAsync() => Coordinator.GetStatusAsync(new StatusRequest(), ScriptedJobs.Call).ResponseAsync;

    public Task<string> MetricsAsync() => _pages.GetStringAsync(new Uri("metrics", UriKind.Relative));

    public Task<string> JobPageAsync(uint job) => _pages.GetStringAsync(new Uri($"jobs/{job}", UriKind.Relative));

    public async Task<int> OperateAsync(string operation)
    {
        using var answer = await _pages.PostAsync(new Uri($"operate/{operation}", UriKind.Relative), content: null);
        return (int)answer.StatusCode;
    }

    /// <summary>Joins the next run that waits for a node.</summary>
    public async Task<ScriptedNode> JoinAsync(string name, IdentityKey? key = null, uint keptJobs = 0)
    {
        await UntilAsync(async () => (await StatusAsync()).Phase == nameof(CoordinatorPhase.Gathering));
        var channel = GrpcChannel.ForAddress(_server.Address);
        var node = await ScriptedNode.JoinAsync(channel, name, key: key, keptJobs: keptJobs);
        _owned.AddRange([node, channel]);
        return node;
    }

    /// <summary>Advances the clock in steps until a job meets a condition.</summary>
    public async Task<JobEntry> UntilAsync(uint number, Func<JobEntry, bool> isSo, TimeSpan step = default)
    {
        JobEntry job = null!;
        await UntilAsync(async () => isSo(job = await ShowAsync(number)), step);
        return job;
    }

    public async Task UntilAsync(Func<Task<bool>> isSo, TimeSpan step = default)
    {
        using var late = new CancellationTokenSource(TestServer.Patience);
        while (!await isSo())
        {
            late.Token.ThrowIfCancellationRequested();
            Clock.Advance(step);
        }
    }

    public Job Make(IReadOnlyDictionary<string, string> settings) =>
        Adapt(
            Some.Job(Rules) with
            {
                Description = new() { GatherDeadline = GatherDeadline, Sites = [.. Sites] },
            }
        );

    public IRunObserver Observe(TextWriter events) => new Lines(this, events);

    public void Conclude(TextWriter events, JobOutcome outcome) => Write(events, "finished");

    public async ValueTask DisposeAsync()
    {
        _owned.ForEach(owned => owned.Dispose());
        _pages.Dispose();
        _channel.Dispose();
        await _server.DisposeAsync();
        _key.Dispose();
    }

    private void Write(TextWriter events, string kind) =>
        events.WriteLine(IsDiskFull ? throw new IOException("No space left on device", 28) : $$"""{"event":"{{kind}}","at":0}""");

    private sealed class Lines(TestService service, TextWriter events) : IRunObserver
    {
        public void On(CoordinatorEvent happened) => service.Write(events, RunLine.Of(happened)?.Kind ?? "other");

        public void On(RoundReport report) { }
    }
}
