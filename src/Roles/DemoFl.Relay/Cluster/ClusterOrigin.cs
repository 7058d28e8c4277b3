using System.Buffers.Binary;
using DemoFl.Coordinator.Storage;
using DemoFl.Institution;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// A cluster's founders: its first server list, which identifies it for ever and is its membership until the log changes that. They are
/// stored with the consensus log. A server with an empty folder assumes its own list, until a caller from a running cluster names another.
/// Until then, such servers agree on the newest of their lists. Thread-safe.
/// </summary>
internal sealed class ClusterOrigin : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ClusterIdentity _purpose;
    private readonly NodeId _self;
    private volatile bool _hasMetCluster;
    private volatile Founding _founding;
    private ConsensusLoop _loop = null!;
    private PeerNetwork _others = null!;

    /// <summary>Opens the consensus log in a server's <c>cluster</c> folder, or creates it.</summary>
    /// <exception cref="InvalidDataException">The log is damaged, or belongs to another cluster or job.</exception>
    public ClusterOrigin(ClusterSettings settings, ClusterIdentity purpose, string folder)
    {
        _purpose = purpose;
        _self = settings.Self!.Id;
        string path = Path.Combine(folder, "agreement");
        var listed = FoundingOf(settings.Servers);
        var stored = Peek(path);
        bool isSameWork = stored is not null && stored.Job == purpose.Text && stored.ModelHash == Field.Of(purpose.Start);
        _founding = isSameWork ? FoundingOf(StoredFounders.In(stored!, path, listed.Servers, listed.Greeting.Run)) : listed;
        (Log, var progress) = ConsensusJournal.OpenOrCreate(
            path,
            new RunCreated
            {
                SchemaVersion = Journal.SchemaVersion,
                Run = _founding.Greeting.Run,
                Job = purpose.Text,
                ModelHash = Field.Of(purpose.Start),
                Clip = purpose.Clip,
                Founders = _founding.Servers.ToWire().ToByteString(),
            }
        );
        try
        {
            if (stored is not null && (stored.Founders.IsEmpty || LoggedMembership.Of(progress, settings.Self!.Id).IsBlank))
            {
                Store(listed);
            }

            if (Founders.Run != settings.Servers.Run)
            {
                throw new InvalidDataException(
                    $"{path} belongs to the cluster '{Founders.Run}', and the server list of --cluster names '{settings.Servers.Run}'. "
                        + $"Give this server a list with the name '{Founders.Run}'."
                );
            }
        }
        catch
        {
            Log.Dispose();
            throw;
        }
    }

    public ConsensusJournal Log { get; }

    /// <summary>Whether this server may found a cluster from a changed list, although the previous servers may still run.</summary>
    public bool MayFoundAgain { get; init; }

    public PeerList Founders => _founding.Servers;

    /// <summary>The part of the greeting that all servers must share.</summary>
    public Greeting Greeting => _founding.Greeting;

    /// <summary>Attaches the cluster's components. Called once, before the links start.</summary>
    public void Attach(ConsensusLoop loop, PeerNetwork others)
    {
        _loop = loop;
        _others = others;
    }

    /// <summary>The greeting for a call to another server.</summary>
    public Greeting Greet()
    {
        // In this order: once a server is not blank, its founders are final.
        bool isBlank = _loop.Membership.IsBlank;
        var founding = _founding;
        var greeting = new Greeting(founding.Greeting);
        if (isBlank)
        {
            greeting.Joins = founding.Servers.Run;
            greeting.Proposed = _hasMetCluster ? null : founding.Servers.ToWire();
        }
        else
        {
            greeting.Founders = founding.Servers.ToWire();
        }

        return greeting;
    }

    /// <summary>Adopts a caller's founders if this server is blank. Returns the greeting that the caller's must match.</summary>
    /// <exception cref="RpcException">Unavailable: one of the two servers is new, and the caller should try again.</exception>
    public async Task<Greeting> MeetAsync(Greeting met)
    {
        lock (_gate)
        {
            _hasMetCluster |= met.Founders?.Name == Founders.Run;
        }

        bool isBlank = _loop.Membership.IsBlank;
        var own = _founding;
        if (isBlank && met.Proposed is not null && FoundingOf(ServerLists.FromWire(met.Proposed)) is var proposed && IsNewer(proposed))
        {
            await _loop.RefoundAsync(proposed.Servers.Members.Select(m => m.Id), !MayFoundAgain, () => AdoptIfNewer(proposed));
            throw new RpcException(new Status(StatusCode.Unavailable, "The server is adopting the newer server list."));
        }

        bool proposesOlderList = met.Joins == own.Servers.Run && met.Proposed?.Version < own.Servers.Version;
        if (isBlank && met.Peers != own.Greeting.Peers && proposesOlderList)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "The caller has yet to adopt the newer server list."));
        }

        if (met.Peers == own.Greeting.Peers || (isBlank ? met.Founders?.Name : met.Joins) != own.Servers.Run)
        {
            return own.Greeting;
        }

        if (isBlank)
        {
            var theirs = FoundingOf(ServerLists.FromWire(met.Founders!));
            await _loop.RefoundAsync(theirs.Servers.Members.Select(m => m.Id), onlyJoins: true, () => Adopt(theirs));
        }

        throw new RpcException(new Status(StatusCode.Unavailable, "The new server has yet to learn the cluster's members."));
    }

    /// <summary>
    /// Lets a restored server found the cluster from a list that arrives after its start, because its earlier list may name servers that
    /// no longer exist. The empty servers adopt that list from it.
    /// </summary>
    public async Task FollowAsync(PeerList listed)
    {
        if (MayFoundAgain && _loop.Membership.IsBlank && FoundingOf(listed) is var proposed && IsNewer(proposed))
        {
            await _loop.RefoundAsync(listed.Members.Select(m => m.Id), onlyJoins: false, () => AdoptIfNewer(proposed));
        }
    }

    public void Dispose() => Log.Dispose();

    /// <summary>The log's first record, or null. A member that repaired its own log could vote twice in a Raft term.</summary>
    /// <exception cref="InvalidDataException">The log is damaged.</exception>
    private static RunCreated? Peek(string path)
    {
        try
        {
            return File.Exists(path) ? Journal.CreationIn(Journal.Peek(path).Records, path) : null;
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException(
                $"{e.Message} Keep this folder. Start this server with its key and a new folder, and it copies the state from the others.",
                e
            );
        }
    }

    private bool IsNewer(Founding proposed)
    {
        var list = proposed.Servers;
        if (_hasMetCluster || list.Run != Founders.Run || list.Version <= Founders.Version)
        {
            return false;
        }

        if (proposed.Greeting.Peers == Greeting.Peers)
        {
            return false;
        }

        return list.Errors() is [] && list.Members.Any(m => m.Id == _self);
    }

    /// <summary>A running cluster may have called since the proposal, and its entries must not meet other founders.</summary>
    private bool AdoptIfNewer(Founding proposed)
    {
        lock (_gate)
        {
            return IsNewer(proposed) && Adopt(proposed);
        }
    }

    /// <summary>Returns whether the founders have changed.</summary>
    private bool Adopt(Founding founding)
    {
        if (founding.Greeting.Peers == Greeting.Peers)
        {
            return false;
        }

        Store(founding);
        _others.Reconnect();
        return true;
    }

    private void Store(Founding founding)
    {
        Log.Refound(Field.Run(founding.Greeting.Run, "run"), founding.Servers.ToWire().ToByteString());
        _founding = founding;
    }

    private Founding FoundingOf(PeerList servers)
    {
        var hash = new CanonicalWriter("servers").Hash(servers.Digest).Text(_purpose.Text).Hash(_purpose.Start).ToHash();
        var run = new RunId(BinaryPrimitives.ReadUInt128BigEndian(hash.ToArray()));
        return new Founding(
            servers,
            new Greeting
            {
                Run = Field.Of(run),
                Peers = Field.Of(servers.Digest),
                Job = _purpose.Text,
            }
        );
    }

    private sealed record Founding(PeerList Servers, Greeting Greeting);
}
