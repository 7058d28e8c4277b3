using DemoFl.Coordinator.Reports;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Cluster;

/// <summary>This server's view of cluster health, for status pages, probes and metrics. Thread-safe.</summary>
internal sealed class ClusterWatch(
    ClusterSettings settings,
    ConsensusLoop loop,
    PeerNetwork others,
    ClusterFollower follower,
    ClusterUpkeep upkeep,
    TimeProvider clock
)
{
    /// <summary>The phase of a run that another server coordinates.</summary>
    public const string Following = "Following";

    /// <summary>The phase of a cluster without an active run.</summary>
    public const string Idle = StatusFigures.IdlePhase;

    /// <summary>The phase of a run whose job the caller may not see.</summary>
    public const string Busy = "Busy";

    /// <summary>Time allowed for an election before the readiness probe fails.</summary>
    private static readonly TimeSpan ElectionPatience = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly long _began = clock.GetTimestamp();
    private long? _led;
    private long _expected;

    public ClusterWarnings Warnings => upkeep.Warnings;

    /// <summary>The committed voters and the servers that join them, in the order of their list.</summary>
    public IReadOnlyList<ServerRow> Look()
    {
        var own = loop.Standing;
        long newest = Newest(own);
        var servers = follower.Members.Current;
        return
        [
            .. servers.All.Select(m =>
                RowOf(m.Id, m.Name, own, newest) with
                {
                    Joins = servers.Joining.Contains(m),
                    Leaves = servers.Leaving.Contains(m),
                }
            ),
        ];
    }

    /// <summary>The advice on the voters' health and on a membership change, or null.</summary>
    public string? AdviceFor(IReadOnlyList<ServerRow> servers) =>
        $"{upkeep.Advice} {ClusterAdvice.For([.. servers.Where(s => !s.Joins)])}".Trim() is { Length: > 0 } advice ? advice : null;

    /// <summary>
    /// The reason that this server is not ready, or null: it has no quorum, is not a voter, or lacks entries that were committed at the
    /// previous probe.
    /// </summary>
    public string? Objection()
    {
        var own = loop.Standing;
        lock (_gate)
        {
            long expected = _expected;
            _expected = Newest(own);
            _led = own.Coordinator is null ? _led : clock.GetTimestamp();
            if (!own.Counts)
            {
                return "this server's folder was empty, and the others have not admitted it yet";
            }

            if (_led is not { } led)
            {
                return "this server has not heard from a coordinator since its start";
            }

            if (clock.GetElapsedTime(led) > ElectionPatience)
            {
                return "no quorum: a majority of the servers is unreachable";
            }

            if (own.Agreed < expected)
            {
                return $"this server is {expected - own.Agreed} entries behind the others";
            }

            return null;
        }
    }

    public static FederationStatus WithoutRun(string phase) =>
        new()
        {
            Phase = phase,
            Loss = double.NaN,
            Accuracy = double.NaN,
        };

    /// <summary>The run's status on a follower. Omits the nodes, which only the coordinator knows.</summary>
    /// <param name="shows">Whether the reader may see the job with this number.</param>
    public FederationStatus Follow(Func<uint, bool> shows)
    {
        uint job = follower.Job;
        var progress = follower.Progress;
        var evaluated = follower.LastEvaluationOf(job);
        var status = new FederationStatus
        {
            Phase = follower.IsIdle ? Idle : Following,
            Run = progress is null ? Google.Protobuf.ByteString.Empty : Field.Of(progress.Run),
            Term = progress?.LastTerm.Value ?? 0,
            Round = progress?.LastRound.Value ?? 0,
            RoundsCommitted = (uint)(progress?.CommittedRounds ?? 0),
            RoundsWanted = (uint)Math.Max(follower.Replica?.Job.Job.Rules.AllRounds ?? 0, progress?.CommittedRounds ?? 0),
            Progress = progress?.LastCommit?.Progress,
            Loss = evaluated?.Loss ?? double.NaN,
            Accuracy = evaluated?.Accuracy ?? double.NaN,
        };
        return shows(job) && job == follower.Job ? status : WithoutRun(status.Phase);
    }

    /// <summary>Adds the servers' states and the operator advice to a status.</summary>
    public FederationStatus AddTo(FederationStatus status)
    {
        var servers = Look();
        status.Servers.AddRange(
            servers.Select(s => new ServerStanding
            {
                Name = s.Name,
                Self = s.Self,
                Coordinates = s.Coordinates,
                Reached = s.Reached,
                Counts = s.Counts,
                Behind = (ulong)s.Behind,
                SilentS = s.Silent,
                Words = s.Words,
            })
        );
        status.Advice = AdviceFor(servers) ?? "";
        return status;
    }

    private long Newest(MemberStanding own)
    {
        var ofPeers = others.Peers.Select(peer => others.SignOf(peer.Id)?.Agreed ?? 0);
        return ofPeers.Append(own.Agreed).Max();
    }

    private ServerRow RowOf(NodeId server, string name, MemberStanding own, long newest)
    {
        bool coordinates = own.Coordinator == server;
        if (server == settings.Self!.Id)
        {
            return new ServerRow(name, Self: true, coordinates, Reached: true, own.Counts, newest - own.Agreed, 0);
        }

        var sign = others.SignOf(server);
        bool isReached = others.Reaches(server);
        bool counts = sign?.Counts ?? false;
        long behind = sign?.Lacked ?? newest;
        var silence = sign?.Silence ?? clock.GetElapsedTime(_began);
        return new ServerRow(name, Self: false, coordinates, isReached, counts, behind, silence.TotalSeconds)
        {
            IsOutdated = others.IsOutdated(server),
        };
    }
}
