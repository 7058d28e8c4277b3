using System.Collections.Concurrent;
using DemoFl.Coordinator.Sessions;
using DemoFl.Relay.Access;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;
using DemoFl.Relay.Presence;
using DemoFl.Relay.Services;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Rpc;
using Grpc.Core;
using Any = Google.Protobuf.WellKnownTypes.Any;

namespace DemoFl.Relay.Hosting;

/// <summary>The run that incoming calls are routed to. There is none between runs or on a follower. Thread-safe.</summary>
internal sealed class CurrentRun
{
    /// <summary>The machine-readable ErrorInfo reason of a rejection. Its metadata names the <c>coordinator</c> if known.</summary>
    public const string NotCoordinator = "NOT_COORDINATOR";

    private readonly ChangeSignal _change = new();
    private volatile Func<Credentials, string, Task<JoinRefusal?>>? _admission;
    private ulong _turn;
    private volatile LiveRun? _run;
    private volatile string? _coordinator;
    private volatile ClusterWatch? _servers;
    private volatile JobsView? _jobs;

    /// <summary>Set by the host when a run starts or ends.</summary>
    public LiveRun? Run
    {
        get => _run;
        set
        {
            _run = value;
            Interlocked.Increment(ref _turn);
            _change.Raise();
        }
    }

    /// <summary>Counts the changes of <see cref="Run"/>.</summary>
    public ulong Turn => Interlocked.Read(ref _turn);

    /// <summary>Completes when <see cref="Run"/> or <see cref="Admission"/> is set.</summary>
    public Task Change => _change.Next;

    /// <summary>Replicates a node's admission while this server is a cluster's coordinator; otherwise null.</summary>
    public Func<Credentials, string, Task<JoinRefusal?>>? Admission
    {
        get => _admission;
        set
        {
            _admission = value;
            _change.Raise();
        }
    }

    /// <inheritdoc cref="NodePresence"/>
    public NodePresence Presence { get; } = new();

    /// <summary>Set when the server starts; null without a roster.</summary>
    public RosterAttendance? Attendance { get; set; }

    /// <summary>Set when the server starts.</summary>
    public RemovedNodes? Removed { get; set; }

    public Telemetry.ServerTraffic Traffic { get; } = new();

    /// <inheritdoc cref="OnlineNodes"/>
    public IReadOnlyList<OnlineNode> Nodes => OnlineNodes.Of(this, shows: _ => true);

    /// <summary>The coordinator's name, or null if unknown. Only a hint: nodes never connect beyond their configured addresses.</summary>
    public string? Coordinator
    {
        get => _coordinator;
        set => _coordinator = value;
    }

    /// <summary>The cluster view; null on a standalone server.</summary>
    public ClusterWatch? Servers
    {
        get => _servers;
        set => _servers = value;
    }

    /// <summary>The job queue; null on a single-run server.</summary>
    public JobsView? Jobs
    {
        get => _jobs;
        set => _jobs = value;
    }

    /// <summary>The causes of each job's latest wait. They apply only while the job is stalled.</summary>
    public ConcurrentDictionary<uint, JobWait[]> Waits { get; } = new();

    /// <summary>Whether a caller may see a job, or with 0 a run outside a queue. A deleted job may have been private.</summary>
    public bool Shows(uint job, Caller? caller) =>
        job == 0 || _jobs is not { } jobs || (jobs.Store.Find(job) is { } entry && JobAccess.MaySee(caller, entry));

    /// <summary>The run, if the caller may see its job.</summary>
    public LiveRun? RunFor(Caller? caller) => _run is { } run && Shows(run.Job, caller) ? run : null;

    /// <summary>The nodes, without their parts in the jobs that the caller may not see.</summary>
    public IReadOnlyList<OnlineNode> NodesFor(Caller? caller) => OnlineNodes.Of(this, job => Shows(job, caller));

    /// <summary>The reason that an operator or the roster keeps a site out of every job, or null.</summary>
    internal string? ExclusionOf(string site) => Removed?.ReasonFor(site) ?? Attendance?.ObjectionToSite(site);

    /// <summary>The status shown to a user.</summary>
    public FederationStatus StatusFor(Caller? caller)
    {
        FederationStatus status;
        if (_run is { } run)
        {
            status = Shows(run.Job, caller) ? run.Loop.Status.Clone() : ClusterWatch.WithoutRun(ClusterWatch.Busy);
        }
        else
        {
            status = _servers?.Follow(job => Shows(job, caller)) ?? ClusterWatch.WithoutRun(ClusterWatch.Idle);
        }

        return _servers?.AddTo(status) ?? status;
    }

    /// <exception cref="RpcException">Unavailable: no run is coordinated here.</exception>
    public LiveRun Require() => _run ?? throw Absence();

    /// <summary>The run that a node may join. A queue whose job has ended or is suspended is between two runs.</summary>
    /// <inheritdoc cref="Require" path="/exception"/>
    public LiveRun RequireJoinable()
    {
        var run = Require();
        bool isOver = run.Sessions.IsOver || run.Loop.LastWord?.RunSuspended is not null;
        return run.Job > 0 && isOver ? throw Absence() : run;
    }

    /// <summary>The error for calls while there is no run. Nodes retry, and try the other servers.</summary>
    public RpcException Absence() => Absence("No run is coordinated here now", _coordinator);

    /// <summary>The same error with another cause. Neither side warns of it, because a node that stays asks again after each run.</summary>
    public static RpcException Absence(string cause, string? coordinator = null)
    {
        var info = new ErrorInfo { Domain = "demofl", Reason = NotCoordinator };
        if (coordinator is not null)
        {
            info.Metadata["coordinator"] = coordinator;
            cause += $"; {coordinator} coordinates";
        }

        return new Google.Rpc.Status
        {
            Code = (int)StatusCode.Unavailable,
            Message = $"{cause}.",
            Details = { Any.Pack(info) },
        }.ToRpcException();
    }
}
