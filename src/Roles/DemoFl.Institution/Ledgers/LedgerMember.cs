using DemoFl.Ledger;
using DemoFl.Relay.Members;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Ledgers;

/// <summary>
/// An institution running a ledger job. There is no coordinator, leader or secure aggregation: every vector goes to all parties. Dispose
/// stops it; the others continue while they have a quorum.
/// </summary>
internal sealed class LedgerMember : IAsyncDisposable
{
    /// <summary>The ledger's subfolder in the run folder.</summary>
    public const string FolderName = "ledger";

    private readonly CancellationTokenSource _stop = new();
    private readonly LedgerMemberSettings _settings;
    private readonly PeerHost _host;
    private readonly PeerLedgerTransport _transport;
    private readonly LedgerNode _node;
    private readonly LedgerChain _chain;

    private LedgerMember(
        LedgerMemberSettings settings,
        LedgerStart start,
        LedgerFolder ledger,
        ILedgerObserver observer,
        ILoggerFactory loggers
    )
    {
        _settings = settings;
        _host = new PeerHost(settings, GreetingOf(settings), settings.Reaches, loggers);
        var judge = new BlockJudge(settings.Terms);
        var memory = new FolderMemory(ledger, settings.Folder, start);
        var parties = settings.Peers.Members.Select(peer => peer.Id).OrderBy(id => id.Value);
        _transport = new PeerLedgerTransport(_host.Others, _host.Self.Id, [.. parties], settings.Terms, _stop.Token);
        _chain = new LedgerChain(start, memory, judge, observer);
        _transport.Node = new LedgerNode(
            new LedgerNodeSettings
            {
                Terms = settings.Terms,
                Holder = settings.Holder,
                Ways = _transport,
                Memory = memory,
                Judge = judge,
                Blocks = settings.Blocks,
                Observer = observer,
                Gate = settings.Gate,
                Receipt = Path.Combine(settings.Folder, "holder", "charged"),
                LostVotes = settings.LostVotes,
                Stop = settings.Stop,
                Patience = 4 * settings.Heartbeat,
                Beat = settings.Heartbeat,
                Clock = settings.Clock,
            },
            _chain
        );
        _node = _transport.Node;
    }

    /// <summary>The listening address, with the bound port.</summary>
    public Uri Address => _host.Listener.Address;

    /// <summary>Address of the HTTP/1.1 pages, or null.</summary>
    public Uri? Pages => _host.Listener.Pages;

    /// <summary>The ledger's current state.</summary>
    public LedgerState State => _chain.State;

    /// <summary>
    /// Completes when all blocks are committed and the peers no longer need this institution. Faults if the ledger is broken or a durable
    /// write fails.
    /// </summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    /// <summary>Resumes from the folder, starts listening and connects to the peers.</summary>
    /// <param name="settings">This institution's settings.</param>
    /// <param name="observer">Receives ledger events.</param>
    /// <param name="logging">Where log lines go.</param>
    /// <exception cref="IOException">The folder or the port is not usable; the message says which and what to do.</exception>
    /// <exception cref="InvalidDataException">The stored ledger is damaged or has other terms.</exception>
    public static async Task<LedgerMember> StartAsync(
        LedgerMemberSettings settings,
        ILedgerObserver observer,
        Action<ILoggingBuilder> logging
    )
    {
        var ledger = new LedgerFolder(Path.Combine(settings.Folder, FolderName));
        var start = ledger.Exists ? ledger.Open() : ledger.Begin(settings.Terms);
        if (start.State.Terms.Hash != settings.Terms.Hash)
        {
            throw new InvalidDataException(
                $"{settings.Folder} has a ledger with other terms: the job, the peers or the data's columns have changed. Put them back, or name another folder."
            );
        }

        var member = new LedgerMember(settings, start, ledger, observer, LoggerFactory.Create(logging));
        try
        {
            await member._host.ListenAsync(
                (keys, greeting) => new LedgerService(keys, greeting, member._host.Others, member._transport, member._stop.Token),
                logging
            );
            member.Completion = member.RunAsync();
            return member;
        }
        catch
        {
            await member.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _host.EndReadiness();
        await _stop.CancelAsync();
        await Task.WhenAny(Completion);
        await _host.DisposeAsync();
        _stop.Dispose();
    }

    /// <summary>The peer handshake. The terms and the stop criterion must match.</summary>
    private static Greeting GreetingOf(LedgerMemberSettings settings)
    {
        var terms = settings.Terms;
        return new()
        {
            Run = Google.Protobuf.ByteString.CopyFrom(terms.Hash.ToArray().AsSpan(0, 16)),
            Peers = Field.Of(settings.Peers.Digest),
            Job =
                $"ledger of {terms.Columns} columns, {terms.Classes} classes, "
                + $"terms {terms.Hash.ToString()[..16]}{(settings.Stop is { } stop ? $", {stop.Describe()}" : "")}",
        };
    }

    private async Task RunAsync()
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var running = _node.RunAsync(ending.Token);
        _host.Others.Start();
        try
        {
            await await Task.WhenAny(running, _node.Finished);
            await _host.Others.FinishAsync(_settings.Farewell, _settings.Stays, _stop.Token);
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAny(running);
        }
    }
}
