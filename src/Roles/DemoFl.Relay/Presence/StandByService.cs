using DemoFl.Coordinator.Sessions;
using DemoFl.Identity;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Peers;
using DemoFl.Relay.Services;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Presence;

/// <summary>Serves the presence streams: admits nodes as a run does, takes their reports and announces each run.</summary>
internal sealed class StandByService(
    CurrentRun current,
    ServerSettings settings,
    ServerMembers members,
    KeepAlives keepAlives,
    IHostApplicationLifetime lifetime,
    TimeProvider clock,
    ILogger<StandByService> logger
)
{
    private const int MaxDeletedRanges = 256;

    /// <summary>The time between two checks that a node is still listed and its certificate valid.</summary>
    private static readonly TimeSpan TrustInterval = TimeSpan.FromSeconds(30);

    /// <summary>Limits the log lines that one node can cause.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(1);

    /// <summary>In a cluster, only the coordinator can replicate an admission.</summary>
    private bool Coordinates => settings.Colleagues.Count == 0 || current.Admission is not null;

    public async Task RunAsync(
        IAsyncStreamReader<NodeFrame> requests,
        IServerStreamWriter<ServerFrame> responses,
        ServerCallContext context
    )
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, lifetime.ApplicationStopping);
        var session = await AdmitAsync(requests, responses, context);
        await using var kept = new KeptStream<ServerFrame>(keepAlives, responses, _ => { }, ended.Token);
        var reading = Answer.ReadingAsync(context, () => ReadAsync(session, requests, ended.Token));
        var writing = Answer.SendingAsync(context, () => WriteAsync(session, kept, ended.Token));
        try
        {
            await await Task.WhenAny(reading, writing);
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The node has left, or the server stops.
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAll(reading, writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            current.Presence.Leave(session);
        }
    }

    private async Task<Session> AdmitAsync(
        IAsyncStreamReader<NodeFrame> requests,
        IServerStreamWriter<ServerFrame> responses,
        ServerCallContext context
    )
    {
        var origin = CallOrigin.Of(context);
        var handshake = new JoinHandshake(settings, run: default, clock)
        {
            Members = members,
            Versions = current.Presence.Versions,
            Keep = current.Admission,
            Refuses = (node, reason) => current.Attendance?.Refused(node.Credentials.Name, reason),
        };
        if (settings.Colleagues.Count > 0 && handshake.Keep is null)
        {
            // Either side may have missed a change of servers, and know no coordinator. The two exchange rosters before the refusal.
            bool hasOtherRoster =
                members.Version > 0 && RosterMessages.VersionIn(context.RequestHeaders) is { } version && version != members.Version;
            if (!hasOtherRoster)
            {
                throw current.Absence();
            }

            var withoutTokens = settings with { Tokens = null };
            handshake = new JoinHandshake(withoutTokens, run: default, clock) { Members = members, Keep = RefuseAsync };
        }

        try
        {
            // An empty frame invites the node to identify itself.
            await responses.WriteInTimeAsync(new ServerFrame(), context.CancellationToken);
            var session = await Answer.ReadingAsync(context, () =>
                handshake.AdmitAsync(requests, responses, origin.Connection.Binding, origin.Prove, context.CancellationToken)
            );
            origin.Admit(session);
            var self = new V1.Credentials { Name = settings.Name, PublicKey = Field.Of(settings.Key.PublicKey) };
            var accepted = new JoinAccepted { Server = self };
            await responses.WriteInTimeAsync(new ServerFrame { Accepted = accepted }, context.CancellationToken);
            return session;
        }
        catch (RpcException e) when (e.StatusCode != StatusCode.Cancelled)
        {
            origin.ExplainJoin(e);
            throw;
        }

        Task<JoinRefusal?> RefuseAsync(Protocol.Credentials node, string token) => throw current.Absence();
    }

    private async Task ReadAsync(Session session, IAsyncStreamReader<NodeFrame> requests, CancellationToken cancellation)
    {
        long? logged = null;

        // The first report is due at once: it closes the node's older stream, which bounds the streams per node.
        for (
            bool isFirst = true;
            await (isFirst ? requests.MoveNextInTimeAsync(cancellation) : requests.MoveNext(cancellation));
            isFirst = false
        )
        {
            if (!isFirst && requests.Current.IsKeepAlive())
            {
                continue;
            }

            var report = NodeReports.Checked(requests.Current.Report);
            current.Attendance?.Reported(session.Credentials.Name, report);
            members.Expiries.NoteAuthority(session.Credentials.Name, report.AuthorityEndsUnixS);
            var news = current.Presence.Report(session, report);
            var held = Array.FindLast(news, hold => hold.Kind != HoldKind.Loading && current.Shows(hold.Job, caller: null));
            if (held is not null && (logged is null || clock.GetElapsedTime(logged.Value) >= LogInterval))
            {
                logged = clock.GetTimestamp();
                string job = held.Job == 0 ? "the job" : $"job {held.Job}";

                // A queue shows each wait to the job's author. A server with a single job prints only this line.
                var level = held is { Kind: HoldKind.Approval or HoldKind.Paused, Job: > 0 } ? LogLevel.Information : LogLevel.Warning;
                Log.JobHeld(logger, level, session.Credentials.Name, job, held.Reason);
            }
        }
    }

    private async Task WriteAsync(Session session, KeptStream<ServerFrame> responses, CancellationToken cancellation)
    {
        var claim = new IdentityClaim(session.Credentials.Name, session.Credentials.PublicKey, session.Credentials.Certificate);
        for (RunNotice? sent = null; ; )
        {
            Task?[] changes = [current.Change, current.Jobs?.Store.Change, session.Outbox.Completion, members.Change];
            if (
                !Coordinates
                || session.Outbox.Completion.IsCompleted
                || members.Nodes.Judge(claim, clock.GetUtcNow()) is TrustDecision.Refused
            )
            {
                return;
            }

            if (ServerMembers.NewsFor(session, settings.Rosters) is { } news)
            {
                await responses.WriteInTimeAsync(news, cancellation);
            }

            foreach (var run in current.Presence.TakeExposures(session.Node))
            {
                await responses.WriteInTimeAsync(new ServerFrame { PartyExposed = new PartyExposed { Run = Field.Of(run) } }, cancellation);
            }

            var notice = NoticeFor(session.Credentials.Name);
            if (!notice.Equals(sent))
            {
                sent = notice;
                await responses.WriteInTimeAsync(new ServerFrame { Notice = notice }, cancellation);
            }

            await ChangeSignal.AnyAsync(changes, TrustInterval, clock, cancellation);
        }
    }

    private RunNotice NoticeFor(string site)
    {
        // The number is read first, so that the list is at least as new. A deleted job keeps its number.
        var store = current.Jobs?.Store;
        uint last = store?.LastNumber ?? 0;
        var jobs = store?.All ?? [];
        return new RunNotice
        {
            Turn = current.Turn,
            Run = current.Run is { } run ? Field.Of(run.Id) : ByteString.Empty,
            OpenJobs = { jobs.Where(job => !JobStore.IsOver(job)).Select(job => job.Number) },
            ExposingJob = Array.FindLast(jobs, job => job.ExposedSites.Contains(site))?.Number ?? 0,
            LastJob = last,
            HasQueue = store is not null,
            DeletedJobs = { GapsIn(store?.Shown ?? [], last).TakeLast(2 * MaxDeletedRanges) },
        };
    }

    /// <summary>The first and last number of each range up to <paramref name="last"/> that has no job.</summary>
    private static IEnumerable<uint> GapsIn(JobEntry[] jobs, uint last)
    {
        uint next = 1;
        foreach (uint number in jobs.Select(job => job.Number).Where(number => number <= last).Append(last + 1))
        {
            if (number > next)
            {
                yield return next;
                yield return number - 1;
            }

            next = number + 1;
        }
    }
}
