using System.Collections.Concurrent;
using DemoFl.Consent;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Node.Standby;

/// <summary>A node's presence stream to the coordinator: sends its listed datasets and holds, and hears of each run. Thread-safe.</summary>
internal sealed class PresenceLink(NodeOptions options, IReadOnlyList<ServerConnection> servers, IJobOwner owner, JobHolds holds)
{
    private static readonly TimeSpan AfterRejection = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReportPatience = TimeSpan.FromSeconds(5);

    /// <summary>The time between two looks at the version and approval of a signed roster, and at the CA.</summary>
    private static readonly TimeSpan RosterPace = TimeSpan.FromSeconds(1);

    private static readonly string ProgramVersion = typeof(PresenceLink).Assembly.GetName().Version!.ToString(3);

    private readonly Lock _gate = new();
    private readonly ChangeSignal _change = new();
    private readonly ChangeSignal _turn = new();
    private readonly ChangeSignal _lost = new();
    private readonly TaskCompletionSource<NodeRefusedException> _versionRefusal = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// The keys of the servers with an open stream. Two addresses may lead to one server, which keeps one stream per node.
    /// </summary>
    private readonly ConcurrentDictionary<Hash256, bool> _connected = new();
    private volatile Standing? _standing;
    private volatile string? _refusal;
    private int _connections;
    private uint _exposingJob;

    /// <summary>Whether the node continues after a job, so that the server may show it every waiting one.</summary>
    public bool Stays { get; init; }

    /// <summary>The reason that a server refused this node, or the node that server, since the last connection; otherwise null.</summary>
    public string? Refusal => _standing is null ? _refusal : null;

    /// <summary>Completes if a server has another version of the protocol.</summary>
    public Task<NodeRefusedException> VersionRefusal => _versionRefusal.Task;

    /// <summary>The coordinator's latest notice; null while there is no connection.</summary>
    public Standing? Now => _standing;

    /// <summary>Completes when <see cref="Now"/> changes.</summary>
    public Task Change => _change.Next;

    /// <summary>Completes when the connection or the coordinator's run changes.</summary>
    public Task Turn => _turn.Next;

    private IReadOnlyList<ServerConnection> Servers => options.Servers?.Connections ?? servers;

    /// <summary>Stays connected to the server that coordinates, until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var links = new Dictionary<ServerConnection, Task>();
        try
        {
            while (true)
            {
                var change = options.Servers?.Change;
                foreach (
                    var server in Servers.Where(server => links.GetValueOrDefault(server) is null or { IsCompletedSuccessfully: true })
                )
                {
                    links[server] = KeepAsync(server, stop);
                }

                await ChangeSignal.AnyAsync([change], Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
            }
        }
        finally
        {
            await Task.WhenAll(links.Values);
        }
    }

    /// <summary>Sends one report, best effort, for a node that is about to exit.</summary>
    public async Task ReportOnceAsync(CancellationToken stop)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(stop);
        late.CancelAfter(ReportPatience);
        await Task.WhenAll(Servers.Select(s => ConnectAsync(s, once: true, late.Token)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task KeepAsync(ServerConnection server, CancellationToken stop)
    {
        string? rejection = null;
        for (int attempt = 1; Servers.Contains(server); attempt++)
        {
            long began = TimeProvider.System.GetTimestamp();
            TimeSpan? pause = null;
            try
            {
                await ConnectAsync(server, once: false, stop);
                rejection = null;
                pause = Backoff.Delay(attempt);
            }
            catch (NodeRefusedException e) when (e.NeedsUpgrade)
            {
                _versionRefusal.TrySetResult(e);
                return;
            }
            catch (Exception e) when (e is NodeRefusedException or RecordException or WireFormatException)
            {
                pause = AfterRejection;
                _refusal = e.Message;
                if (e.Message != rejection)
                {
                    owner.Tell(rejection = e.Message);
                }
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException or IOException or InvalidOperationException)
            {
                // The node's own attempts to join report an unreachable server.
            }

            bool hasLasted = TimeProvider.System.GetElapsedTime(began) > AfterRejection;
            var lost = _lost.Next;
            await ChangeSignal.AnyAsync(
                [lost],
                hasLasted ? Backoff.Delay(0) : pause ?? Backoff.DelayOfAsking(attempt),
                TimeProvider.System,
                stop
            );
            attempt = hasLasted || lost.IsCompleted ? 0 : attempt;
        }
    }

    private async Task ConnectAsync(ServerConnection server, bool once, CancellationToken stop)
    {
        var here = options with { Server = server.Address, Certificate = options.CertificateNow?.Invoke() ?? options.Certificate };
        var bound = server.Current;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var roster = new RosterExchange(here);
        var client = new V1.Coordinator.CoordinatorClient(new GuardedInvoker(bound.Channel));
        using var call = client.StandBy(RosterMessages.HeadersOf(roster.Version), cancellationToken: ended.Token);
        if (!await call.ResponseStream.MoveNextInTimeAsync(stop))
        {
            return;
        }

        var identity = await ServerSession.IdentifyAsync(here, roster, bound, call, stop);
        var key = Hash256.Of(identity.PublicKey.Span);
        var lost = _lost.Next;
        if (!_connected.TryAdd(key, true))
        {
            call.Dispose();
            await ChangeSignal.AnyAsync([lost], TimeSpan.FromMinutes(1), TimeProvider.System, stop);
            return;
        }

        try
        {
            var policy = owner.Policy ?? here.Owner?.Policy;
            bool isRefused = policy?.RefusesServer(RosterExchange.NameOf(identity, here.Trust, policy), key).Any() == true;
            var first = await ReportAsync(call.RequestStream, isRefused, sent: null, stop);
            if (once)
            {
                await call.RequestStream.CompleteAsync();
                await ListenAsync(call.ResponseStream, roster, identity, stop);
                return;
            }

            using var kept = new KeptStream<NodeFrame>(bound.KeepAlives(TimeProvider.System), call.RequestStream, Count, ended.Token);
            Task[] both =
            [
                ListenAsync(call.ResponseStream, roster, identity, ended.Token),
                KeepReportingAsync(kept, isRefused, first, ended.Token),
            ];
            var finished = await Task.WhenAny(both);
            await ended.CancelAsync();
            await Task.WhenAll(both).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await finished;
        }
        finally
        {
            _connected.TryRemove(key, out _);
            _lost.Raise();
        }
    }

    private async Task KeepReportingAsync(KeptStream<NodeFrame> stream, bool isRefused, NodeReport sent, CancellationToken stop)
    {
        while (true)
        {
            var change = holds.Change;
            sent = await ReportAsync(stream, isRefused, sent, stop);
            bool followsFiles = sent.Roster is not null || sent.AuthorityEndsUnixS > 0 || sent.Projects.Count > 0;
            await ChangeSignal.AnyAsync([change], followsFiles ? RosterPace : Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        }
    }

    private async Task<NodeReport> ReportAsync(
        IAsyncStreamWriter<NodeFrame> stream,
        bool isRefused,
        NodeReport? sent,
        CancellationToken stop
    )
    {
        var frame = new NodeFrame
        {
            Report = new NodeReport
            {
                Datasets = { isRefused ? [] : owner.ListedDatasets },
                Projects = { isRefused ? [] : owner.Projects },
                Holds = { holds.ToWire() },
                Roster = RosterExchange.StandingOf(options.Trust),
                Version = ProgramVersion,
                Paused = holds.IsPaused,
                Stays = Stays,
                AuthorityEndsUnixS = uint.CreateSaturating(Servers.Min(server => server.AuthorityEnd)?.ToUnixTimeSeconds() ?? 0),
            },
        };
        if (!frame.Report.Equals(sent))
        {
            Count(frame);
            await stream.SayInTimeAsync(frame, stop);
        }

        return frame.Report;
    }

    private async Task ListenAsync(
        IAsyncStreamReader<ServerFrame> frames,
        RosterExchange roster,
        Credentials server,
        CancellationToken stop
    )
    {
        int connection = Interlocked.Increment(ref _connections);
        try
        {
            while (await frames.MoveNext(stop))
            {
                if (frames.Current.HasRoster)
                {
                    roster.Take(frames.Current.Roster);
                    roster.RequireTrusted(server);
                }
                else if (frames.Current.PartyExposed is { } exposed)
                {
                    var run = Field.Run(exposed.Run, "party_exposed.run");
                    DiagnosticSink.Report(ExposureWarning.Of(run, exposed.BySampling).Within(options.Name));
                }
                else if (frames.Current.Notice is { } notice)
                {
                    Publish(connection, new Standing(connection, notice.Run.IsEmpty ? null : Field.Run(notice.Run, "notice.run"), notice));
                    WarnOfExposure(notice.ExposingJob);
                }
            }
        }
        finally
        {
            Publish(connection, null);
        }
    }

    private void WarnOfExposure(uint job)
    {
        if (job > Interlocked.Exchange(ref _exposingJob, job))
        {
            DiagnosticSink.ReportAgain(ExposureWarning.OfSecondJob().Within(options.Name));
        }
    }

    /// <summary>The newest connection wins: a partitioned coordinator may not know yet that it was replaced.</summary>
    private void Publish(int connection, Standing? next)
    {
        lock (_gate)
        {
            var before = _standing;
            if (before?.Connection > connection)
            {
                return;
            }

            _standing = next;
            _refusal = null;
            _change.Raise();
            bool isSameRun = before?.Connection == next?.Connection && before?.Run == next?.Run;
            if (!isSameRun || before?.Notice.Turn != next?.Notice.Turn)
            {
                _turn.Raise();
            }
        }
    }

    private void Count(NodeFrame frame) => options.Record?.Count(frame.CalculateSize());

    /// <summary>A notice, with the number of its connection and the run to join, if any.</summary>
    internal sealed record Standing(int Connection, RunId? Run, RunNotice Notice)
    {
        /// <summary>A queue that was restored or set up anew lacks the jobs that it has lost, and every job without a number.</summary>
        public bool HasEnded(uint job)
        {
            bool wouldBeListed = Notice.HasQueue || (job > 0 && job <= Notice.LastJob);
            return wouldBeListed && !Notice.OpenJobs.Contains(job);
        }

        /// <summary>Whether the queue has deleted or lost a job.</summary>
        public bool IsGone(uint job)
        {
            if (!Notice.HasQueue || Notice.OpenJobs.Contains(job))
            {
                return false;
            }

            if (job > Notice.LastJob)
            {
                return true;
            }

            var deletedRanges = Notice.DeletedJobs.Chunk(2);
            return deletedRanges.Any(range => job >= range[0] && job <= range[^1]);
        }
    }
}
