using System.Collections.Concurrent;
using DemoFl.Node.Connections;
using Google.Protobuf.WellKnownTypes;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node.Tests.Connections;

/// <summary>A node that knows several servers, of which one coordinates.</summary>
[Slow]
public sealed class ServerGroupTests : IDisposable
{
    private const int PassedOver = 117;

    private readonly ConcurrentBag<ServerConnection> _connections = [];
    private readonly LogBook _log = new(LogLevel.Information);

    public void Dispose()
    {
        foreach (var connection in _connections)
        {
            connection.Dispose();
        }

        _log.Dispose();
    }

    /// <summary>A node contacts a named coordinator only if it is a configured server.</summary>
    [Fact]
    public async Task RunAsync_OneOfSeveralCoordinates_JoinsThatAndAsksNobodyElse()
    {
        await using var stranger = await ScriptedServer.StartAsync();
        await using var bystander = await ScriptedServer.StartAsync();
        await using var coordinator = await ScriptedServer.StartAsync();
        bool wasAsked = false;
        stranger.Asked = _ => Task.FromResult(wasAsked = true);
        bystander.Asked = _ => throw Refusal(stranger.Address.ToString());
        await using var alice = Join(bystander, coordinator);

        var joined = await alice.Events.WhenAsync<NodeEvent.Joined>();
        Assert.Equal(new NodeEvent.Joined(coordinator.Address.ToString(), null, null), joined);
        Assert.Empty(bystander.Heard.All);
        Assert.Empty(stranger.Heard.All);
        Assert.False(wasAsked);
    }

    /// <summary>Each server signs with its own key; the node keeps the newest run head from any of them.</summary>
    [Fact]
    public async Task RunAsync_CoordinatorsDie_TakesTheirSignedRunHeadToTheNext()
    {
        await using var first = await ScriptedServer.StartAsync();
        await using var second = await ScriptedServer.StartAsync();
        await using var third = await ScriptedServer.StartAsync();
        ScriptedServer[] servers = [first, second, third];
        servers[2].Asked = _ => throw Refusal("server-1");
        servers[1].Asked = servers[2].Asked;
        await using var alice = Join(servers);
        for (uint i = 0; i < 2; i++)
        {
            var head = servers[i].Head(i + 1, 10 * (i + 1));
            servers[i]
                .Frames.Writer.TryWrite(
                    new ServerFrame
                    {
                        ElectionOpened = new ElectionOpened
                        {
                            Term = i + 1,
                            Seats = 1,
                            ByVotes = true,
                        },
                        Head = head,
                    }
                );
            await servers[i].Heard.WhenAsync<NodeFrame>(f => f.Voted is not null);

            servers[i].Asked = _ => throw Refusal("nobody");
            servers[i + 1].Asked = _ => Task.CompletedTask;
            servers[i].Frames.Writer.Complete(new RpcException(new Status(StatusCode.Unavailable, "struck")));

            var proof = await servers[i + 1].Heard.WhenAsync<NodeFrame>(f => f.Proof is not null);
            Assert.Equal(head, proof.Proof.Head);
            var joined = await alice.Events.WhenAsync<NodeEvent.Joined>(e => e.Server == servers[i + 1].Address.ToString());
            Assert.Equal((servers[i].Address.ToString(), "struck"), (joined.Left, joined.Reason));
        }
    }

    /// <summary>The first connection was made while the address led to a healthy follower.</summary>
    [Fact]
    public async Task RunAsync_ConnectionEndsAtAnotherServerThanItsAddressByNow_JoinsByANewOne()
    {
        await using var coordinator = await ScriptedServer.StartAsync();
        string? astray = null;
        coordinator.Asked = call => (astray ??= call.Peer) == call.Peer ? throw NoRun() : Task.CompletedTask;
        await using var alice = new Member(Options(IdentityKey.Create(), coordinator.Address), _log, clock: null);

        Assert.Equal(new NodeEvent.Joined(coordinator.Address.ToString(), null, null), await alice.Events.WhenAsync<NodeEvent.Joined>());
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Doubt_ServerWithoutRun_ReconnectsUnlessANodeStaysThere(int guests, bool reconnects)
    {
        var server = new Candidate(Connect(new Uri("http://127.0.0.1:1")));
        var before = server.Connection.Current;
        server.Enter();
        server.Leave();
        for (int i = 0; i < guests; i++)
        {
            server.Enter();
        }

        server.Note(NoRun(), again: false);
        server.Doubt();
        Assert.Equal(reconnects, server.Connection.Current != before);
    }

    /// <summary>The connections stay open but carry nothing.</summary>
    [Fact]
    public async Task RunAsync_CoordinatorFreezes_MovesToTheNext()
    {
        await using var frozen = await ScriptedServer.StartAsync();
        await using var next = await ScriptedServer.StartAsync();
        next.Asked = _ => throw Refusal("server-1");
        await using var alice = Join(frozen, next);
        await alice.Events.WhenAsync<NodeEvent.Joined>();

        frozen.Asked = Freeze;
        next.Asked = _ => Task.CompletedTask;
        var moved = await alice.Events.WhenAsync<NodeEvent.Joined>(e => e.Left is not null);
        Assert.Equal(new NodeEvent.Joined(next.Address.ToString(), frozen.Address.ToString(), "no answer within 1 s"), moved);
    }

    [Fact]
    public async Task StayAsync_TimersAreEarly_LooksEachTime()
    {
        await using var coordinator = await ScriptedServer.StartAsync();
        var clock = new EarlyClock();
        var looks = new EventLog<string>();
        coordinator.Asked = _ =>
        {
            looks.Add($"after {clock.Paces}");
            return Task.CompletedTask;
        };
        var connection = Connect(coordinator.Address);
        var group = new ServerGroup([connection], _log.CreateLogger<ServerGroup>(), clock);

        string[] seen = await group.StayAsync(
            connection,
            async _ => new[] { await looks.NextAsync<string>(), await looks.NextAsync<string>() },
            CancellationToken.None
        );
        Assert.Equal(["after 1", "after 2"], seen);
    }

    /// <summary>The server may just be busy, and there is no other coordinator.</summary>
    [Fact]
    public async Task RunAsync_CoordinatorIsSlowAndNoOtherCoordinates_Stays()
    {
        await using var slow = await ScriptedServer.StartAsync();
        await using var other = await ScriptedServer.StartAsync();
        var asked = new EventLog<string>();
        other.Asked = _ => throw Refusal("server-1");
        await using var alice = Join(slow, other);
        await alice.Events.WhenAsync<NodeEvent.Joined>();

        slow.Asked = Freeze;
        other.Asked = _ =>
        {
            asked.Add("again");
            throw Refusal("server-1");
        };
        await asked.NextAsync<string>();
        await asked.NextAsync<string>();
        slow.Frames.Writer.TryWrite(
            new ServerFrame
            {
                RunFinished = new RunFinished { Succeeded = true, Reason = "done" },
            }
        );
        Assert.Equal((true, "done"), await alice.Completion);
        Assert.Single(alice.Events.All.OfType<NodeEvent.Joined>());
    }

    [Fact]
    public async Task RunAsync_OneServerIsNotTrusted_JoinsAnotherAndSaysSoOnce()
    {
        await using var stranger = await LocalWeb.StartAsync(_ => { }, listen: port => port.UseHttps(TestTls.Certificate));
        await using var coordinator = await ScriptedServer.StartAsync();
        var warned = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        coordinator.Asked = _ => warned.Task;
        await using var alice = Join(new Uri(stranger.Urls.First()), coordinator.Address);

        var line = await _log.Lines.WhenAsync<LogLine>(l => l.Id == PassedOver);
        Assert.Contains($"No trusted TLS connection to {stranger.Urls.First()}", line.Text, StringComparison.Ordinal);
        await _log.Lines.WhenAsync<LogLine>(l => l.Text.StartsWith("No server coordinates a run yet", StringComparison.Ordinal));
        warned.SetResult();
        await alice.Events.WhenAsync<NodeEvent.Joined>();
        Assert.Single(_log.Lines.All, l => l.Id == PassedOver);
    }

    [Fact]
    public async Task RunAsync_NoServerIsTrusted_EndsAtOnce()
    {
        await using var one = await LocalWeb.StartAsync(_ => { }, listen: port => port.UseHttps(TestTls.Certificate));
        await using var other = await LocalWeb.StartAsync(_ => { }, listen: port => port.UseHttps(TestTls.Certificate));
        await using var alice = Join(new Uri(one.Urls.First()), new Uri(other.Urls.First()));

        var refused = await Assert.ThrowsAsync<NodeRefusedException>(() => alice.Completion.WaitAsync(RunningServer.Patience));
        Assert.All([one, other], s =>
            Assert.Contains($"No trusted TLS connection to {s.Urls.First()}", refused.Message, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task RunAsync_NobodyCoordinates_TimesOutAndTellsWhatEachSaid()
    {
        await using var bystander = await ScriptedServer.StartAsync();
        bystander.Asked = _ => throw Refusal("server-9");
        using var closed = new ReservedPorts(1);
        var nobody = new Uri($"http://127.0.0.1:{closed[0]}");
        var options = Options(IdentityKey.Create(), bystander.Address, nobody) with { Patience = TimeSpan.FromSeconds(5) };
        await using var alice = new Member(options, _log, clock: null);

        var failure = await Assert.ThrowsAsync<RpcException>(() => alice.Completion.WaitAsync(RunningServer.Patience));
        Assert.Equal(
            $"None of the servers coordinates a run: {bystander.Address} (server-9 coordinates); {nobody} (Connection refused)",
            failure.Status.Detail
        );
    }

    /// <summary>Health probes must not report an idle node as disconnected.</summary>
    [Fact]
    public async Task Absence_ServersHaveNoRun_IsNone()
    {
        await using var idle = await ScriptedServer.StartAsync();
        var asked = new EventLog<string>();
        var later = new EventLog<string>();
        idle.Asked = _ => Answer(asked, NoRun());
        await using var alice = Join(idle);
        await asked.NextAsync<string>();
        await asked.NextAsync<string>();
        Assert.Null(alice.Absence);

        idle.Asked = _ => Answer(later, Refusal("server-1"));
        await later.NextAsync<string>();
        await later.NextAsync<string>();
        Assert.Equal("alice has not joined a server yet.", alice.Absence);

        static Task Answer(EventLog<string> questions, RpcException answer)
        {
            questions.Add("again");
            throw answer;
        }
    }

    [Fact]
    public void Errors_OneAddressIsPlaintextBeyondThisMachine_NamesIt()
    {
        using var key = IdentityKey.Create();
        Assert.Contains(
            "--server http://192.0.2.1/ is plaintext",
            Assert.Single(Options(key, new Uri("http://127.0.0.1:1"), new Uri("http://192.0.2.1")).Errors()),
            StringComparison.Ordinal
        );
    }

    private static RpcException Refusal(string coordinator) => new(new Status(StatusCode.Unavailable, $"{coordinator} coordinates."));

    private static RpcException NoRun() =>
        new Google.Rpc.Status
        {
            Code = (int)StatusCode.Unavailable,
            Details = { Any.Pack(new Google.Rpc.ErrorInfo { Reason = "NOT_COORDINATOR" }) },
        }.ToRpcException();

    private static Task Freeze(ServerCallContext context) => Task.Delay(Timeout.Infinite, context.CancellationToken);

    private Member Join(params ScriptedServer[] servers) => Join([.. servers.Select(s => s.Address)]);

    private Member Join(params Uri[] servers) =>
        new(Options(IdentityKey.Create(), servers) with { Patience = 2 * Timeouts.Hang }, _log, clock: null);

    private NodeOptions Options(IdentityKey key, params Uri[] servers) =>
        new()
        {
            Server = servers[0],
            Servers = new ServerGroup(servers.Select(Connect).ToArray(), _log.CreateLogger<ServerGroup>(), PatientClock.Shared),
            Name = "alice",
            Key = key,
            Trust = new FirstUseTrust(),
            Trainer = StubTrainer.Steady(),
            Incarnation = Member.NewIncarnation(),
        };

    private ServerConnection Connect(Uri server)
    {
        var connection = new ServerConnection(server, tlsAuthority: null);
        _connections.Add(connection);
        return connection;
    }

    /// <summary>Fires the probe timer slightly early and counts the firings.</summary>
    private sealed class EarlyClock : TimeProvider
    {
        private int _paces;

        public int Paces => Volatile.Read(ref _paces);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == ServerGroup.Pace)
            {
                Interlocked.Increment(ref _paces);
                dueTime *= 0.95;
            }

            // Disable the probe timeout, so that machine load does not matter.
            return base.CreateTimer(callback, state, dueTime == TimeSpan.FromSeconds(1) ? Timeout.InfiniteTimeSpan : dueTime, period);
        }
    }
}
