using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Protocol;
using DemoFl.Relay;
using Microsoft.Extensions.Logging;

namespace DemoFl.Tests;

/// <summary>A real server and real nodes in one process, with a run folder of its own.</summary>
internal sealed class Federation : RunningServer
{
    private readonly TemporaryFolder _place;
    private readonly bool _isPlain;
    private readonly List<Member> _members = [];

    private Federation(TemporaryFolder place, Job job, LogLevel level)
        : base(place["run"], job, level) => (_place, _isPlain) = (place, job.Rules.Layout == Layout.Plain);

    public IReadOnlyList<Member> Members => _members;

    /// <summary>The CA of the server's certificate for the nodes that join from now on; null for the machine's own store.</summary>
    public System.Security.Cryptography.X509Certificates.X509Certificate2? TlsAuthority { get; set; }

    /// <summary>Allows out-of-role entries in the audit log. Otherwise their absence is asserted at the end.</summary>
    public bool HasIntruder { get; set; }

    /// <summary>Starts the server alone.</summary>
    public static Task<Federation> StartAsync(
        CoordinatorRules rules,
        Model? model = null,
        Dataset? heldOut = null,
        Func<ServerSettings, ServerSettings>? with = null,
        LogLevel level = LogLevel.Information
    ) => StartAsync(Rules.JobOf(rules, model, heldOut), with, level);

    /// <summary>Starts the server alone, with any job.</summary>
    public static async Task<Federation> StartAsync(
        Job job,
        Func<ServerSettings, ServerSettings>? with = null,
        LogLevel level = LogLevel.Information
    )
    {
        var federation = new Federation(new TemporaryFolder(), Rules.Detailed(job), level);
        await federation.StartServerAsync(s => (with ?? (same => same))(s with { Port = ReservedPorts.ForRestarts() }));
        return federation;
    }

    public ILogger<T> LoggerOf<T>() => Book.CreateLogger<T>();

    /// <summary>Stops the server as an operator would.</summary>
    public async Task StopServerAsync()
    {
        Server.Stop();
        await Server.Completion;
        await Task.WhenAll(_members.Select(m => m.StopAsync()));
        await FellServerAsync();
    }

    /// <summary>Crashes the server at the first matching event, before any later effect or journal write.</summary>
    public async Task StrikeServerAsync(Func<CoordinatorEvent, bool> suits)
    {
        Meanwhile = happened =>
        {
            if (suits(happened))
            {
                Meanwhile = null;
                throw new InvalidOperationException("struck");
            }
        };
        var fallen = await Assert.ThrowsAsync<InvalidOperationException>(() => Server.Completion.WaitAsync(Patience));
        Assert.Equal("struck", fallen.Message);
        await FellServerAsync();
    }

    /// <summary>Crashes the server when a round reaches a stage.</summary>
    public Task StrikeServerAsync(Round round, RoundStage stage) =>
        StrikeServerAsync(happened => happened is CoordinatorEvent.StageReached m && (m.Round, m.Stage) == (round, stage));

    /// <summary>Restarts the server on the same port and resumes the run.</summary>
    public Task ReviveServerAsync() => StartServerAsync(s => s with { Resume = true, Port = Address.Port });

    /// <summary>A file or folder of the run.</summary>
    public string RunFile(string name) => _place["run", name];

    /// <summary>A node of its own process and connection.</summary>
    public Member Join(
        string name,
        ITrainer trainer,
        Func<NodeOptions, NodeOptions>? with = null,
        TimeProvider? clock = null,
        ServerProxy? proxy = null
    )
    {
        var options = new NodeOptions
        {
            Server = Address,
            Name = name,
            Key = IdentityKey.Create(),
            Trust = new FirstUseTrust(),
            Trainer = trainer,
            Incarnation = Member.NewIncarnation(),
            Policy = new NodePolicy(AllowPlain: _isPlain),

            // A node that retries instead of ending then fails its test.
            Patience = 2 * Timeouts.Hang,
        };
        var member = new Member(with?.Invoke(options) ?? options, Book, clock, proxy, TlsAuthority);
        _members.Add(member);
        return member;
    }

    /// <summary>Joins nodes named n-0, n-1 and so on.</summary>
    public Member[] JoinAll(IEnumerable<ITrainer> trainers, Func<NodeOptions, int, NodeOptions>? with = null) =>
        [.. trainers.Select((t, i) => Join($"n-{i}", t, o => with?.Invoke(o, i) ?? o))];

    /// <summary>Joins nodes whose trainers return a constant update.</summary>
    public Member[] JoinAll(int count, Func<NodeOptions, int, NodeOptions>? with = null) =>
        JoinAll(Enumerable.Range(0, count).Select(_ => StubTrainer.Steady()), with);

    /// <summary>Waits for the run's end; it must have succeeded.</summary>
    public Task CompleteAsync() => FinishAsync(succeeded: true);

    /// <summary>The model in the newest checkpoint.</summary>
    public float[] CommittedModel() => Safetensors.Read(Server.NewestCheckpoint!).Values;

    /// <summary>
    /// Asserts that every parameter moved one fixed step per round. All parties send that step, so the mean of any subset equals it.
    /// </summary>
    public void AssertMoved(int rounds) =>
        Assert.All(CommittedModel().Zip(Rules.Model.Initialise(1)), p =>
            Assert.InRange(p.First - p.Second - (rounds * StubTrainer.Step), -1e-5, 1e-5)
        );

    /// <summary>The audit log so far, without admissions.</summary>
    public string AuditText() =>
        string.Join(
            '\n',
            AuditReader
                .Text(RunFile("audit.jsonl"))
                .Split('\n')
                .Where(line => !line.Contains("\"kind\":\"admitted\"", StringComparison.Ordinal))
        );

    public override async ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            await member.DisposeAsync();
        }

        await base.DisposeAsync();
        string accused = AuditText();
        _place.Dispose();
        Assert.True(HasIntruder || !accused.Contains("\"out_of_role\"", StringComparison.Ordinal), accused);
    }
}
