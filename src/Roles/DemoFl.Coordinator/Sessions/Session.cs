using System.Security.Cryptography;
using System.Threading.Channels;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Sessions;

/// <summary>One node's presence: who it proved to be, and the frames that wait for its control stream.</summary>
internal sealed class Session
{
    /// <summary>Frames a slow control stream may fall behind before the node is disconnected.</summary>
    public const int MaxQueuedFrames = 1024;

    /// <summary>The length of the token that names a session on a node's other streams.</summary>
    public const int TokenBytes = 32;

    private static long _lastNumber;

    private readonly Lock _gate = new();

    private readonly Channel<ServerFrame> _outbox = Channel.CreateBounded<ServerFrame>(
        new BoundedChannelOptions(MaxQueuedFrames) { SingleReader = true });

    private volatile Heart? _heart;
    private Mailbox? _mailbox;
    private long _signs;
    private ulong _rosterVersion;
    private bool _closed;

    public Session(NodeId node, Credentials credentials, Incarnation incarnation, bool canLead)
    {
        (Node, Credentials, Incarnation, CanLead) = (node, credentials, incarnation, canLead);
        Token = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(TokenBytes));
    }

    public NodeId Node { get; }

    /// <summary>Tells this connection from the node's others.</summary>
    public long Number { get; } = Interlocked.Increment(ref _lastNumber);

    public Credentials Credentials { get; }

    /// <summary>Address and port of its control stream in gRPC's notation, and the address alone; empty until it is admitted.</summary>
    public (string Peer, string Address) From { get; set; } = ("", "");

    /// <summary>Its calls besides the control stream.</summary>
    public OpenCalls Calls { get; } = new();

    public Incarnation Incarnation { get; }

    public bool CanLead { get; }

    /// <summary>The abilities and wishes that the node declared at its join.</summary>
    internal Capabilities Capabilities { get; init; }

    /// <inheritdoc cref="CoordinatorInput.NodeArrived.HasData"/>
    internal bool HasData { get; init; } = true;

    /// <inheritdoc cref="CoordinatorInput.NodeArrived.AcceptedLeaders"/>
    internal ValueList<string> AcceptedLeaders { get; init; }

    /// <inheritdoc cref="CoordinatorInput.NodeArrived.TrainingTime"/>
    internal TimeSpan TrainingTime { get; set; }

    /// <summary>The number of other training jobs after which the node still has its state of this one.</summary>
    internal uint KeptJobs { get; set; }

    /// <summary>Its newest round as a party.</summary>
    internal PartySelection Selection { get; } = new();

    /// <summary>From so many parties on it fetches their whole list; null where it never does.</summary>
    public uint? FetchesPartiesFrom { get; init; }

    /// <summary>The last round that was opened for it, with all its participants.</summary>
    internal ServerFrame? LastOpened { get; set; }

    /// <summary>So many times something has come from it.</summary>
    public long Signs => Interlocked.Read(ref _signs);

    /// <summary>It only wants to see the job, and goes.</summary>
    public bool OnlyLooks { get; init; }

    /// <summary>Like <see cref="OnlyLooks"/>, for every task.</summary>
    internal bool Previews { get; set; }

    /// <summary>The version of its signed roster; 0 without one.</summary>
    internal ulong RosterVersion
    {
        get => Volatile.Read(ref _rosterVersion);
        init => _rosterVersion = value;
    }

    /// <summary>Its latest report on its roster, or null.</summary>
    internal RosterStanding? Roster { get; set; }

    /// <summary>Those that it has stated with its latest answer.</summary>
    internal Functions.SiteVersions Versions { get; set; } = Functions.SiteVersions.None;

    /// <summary>How far the run has come by the word of this server that the node has, or null.</summary>
    public Protocol.RunHead? Head { get; set; }

    /// <summary>A bearer secret: travels only to the node itself, under TLS or on loopback.</summary>
    public string Token { get; }

    public ChannelReader<ServerFrame> Outbox => _outbox.Reader;

    /// <summary>Envelopes for the node, while it can be reached.</summary>
    public Mailbox? Mailbox => Volatile.Read(ref _mailbox);

    internal bool Has(Capabilities wanted) => Capabilities.Has(wanted);

    /// <summary>The input that tells the state machine of this node.</summary>
    internal CoordinatorInput.NodeArrived ToArrival() => new(Node, Credentials.Name, Incarnation, CanLead, Number)
    {
        IsSgdOnly = Has(Capabilities.SgdOnly),
        TrainingTime = TrainingTime,
        HasData = HasData,
        AcceptedLeaders = AcceptedLeaders,
    };

    /// <summary>Something has come from it, be it empty.</summary>
    public void Heard() => Interlocked.Increment(ref _signs);

    /// <summary>Notes that the node is sent a version of the signed roster. False if it has that version, or no signed roster.</summary>
    internal bool AdvanceRoster(ulong version)
    {
        lock (_gate)
        {
            bool isNewer = _rosterVersion > 0 && version > _rosterVersion;
            _rosterVersion = isNewer ? version : _rosterVersion;
            return isNewer;
        }
    }

    /// <summary>Begins a mailbox; an earlier one is closed.</summary>
    public Mailbox OpenMailbox()
    {
        var mailbox = new Mailbox();
        Interlocked.Exchange(ref _mailbox, mailbox)?.Close();
        return mailbox;
    }

    /// <summary>The node cannot be reached by this mailbox any more.</summary>
    public void Close(Mailbox mailbox)
    {
        mailbox.Close();
        Interlocked.CompareExchange(ref _mailbox, null, mailbox);
    }

    /// <summary>The part of a frame that this node may see.</summary>
    internal ServerFrame ViewOf(ServerFrame frame) => HasData ? frame : SpareView.Of(frame);

    /// <summary>Queues a frame; a node that has fallen too far behind is closed instead.</summary>
    public void Send(ServerFrame frame)
    {
        if (!_outbox.Writer.TryWrite(ViewOf(frame)))
        {
            Close();
        }
    }

    /// <summary>Sends a beat, if the node has a heartbeat call open.</summary>
    public void Send(ServerMessage.Beat beat) => _heart?.Send(beat);

    /// <summary>Begins a heartbeat call; an earlier one, whose connection may have broken unnoticed, ends.</summary>
    public Heart OpenHeart()
    {
        Heart heart;
        lock (_gate)
        {
            heart = new Heart(_heart?.LastSent ?? 0);
            _heart?.Stop();
            _heart = heart;
            if (_closed)
            {
                heart.Stop();
            }
        }

        return heart;
    }

    /// <summary>Ends the control stream once what is queued has been sent, and the heartbeat call.</summary>
    public void Close()
    {
        _outbox.Writer.TryComplete();
        Selection.Close();
        lock (_gate)
        {
            _closed = true;
            _heart?.Stop();
        }
    }

    /// <summary>Name and id; never the token.</summary>
    public override string ToString() => $"{Credentials.Name}-{Node}";
}
