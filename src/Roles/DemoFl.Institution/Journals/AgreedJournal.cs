using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Mesh.Consensus;
using DemoFl.Protocol;
using DemoFl.Relay.Members;
using DemoFl.Storage;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Journals;

/// <summary>
/// A Raft log replicated among institutions. An entry is committed once a majority has it on disk, and all read the same entries in the
/// same order. Writable while a majority is reachable. Thread-safe.
/// </summary>
internal sealed class AgreedJournal : IAsyncDisposable, IAgreementListener
{
    /// <summary>Length of the random id that prefixes each entry, which deduplicates retries.</summary>
    private const int IdBytes = 16;

    /// <summary>Maximum entry size. All retained entries are also held in memory.</summary>
    private const int MaxNoteBytes = 64 * 1024;

    private const int MissedBeats = 6;

    /// <summary>Compaction drops half of the log. An institution further behind needs a copy of another's entry file.</summary>
    private static readonly ConsensusLimits Limits = new(EntriesPerMessage: 16, LogEntries: 65_536);

    private readonly CancellationTokenSource _stop = new();
    private readonly PeerPlace _place;
    private readonly PeerHost _host;
    private readonly ILogger _logger;
    private readonly ConsensusJournal _journal;
    private readonly LogEntryFile _file;
    private readonly ConsensusLoop _loop;
    private readonly Action<ReadOnlyMemory<byte>> _take;
    private readonly HashSet<Guid> _taken = [];
    private readonly Dictionary<Guid, TaskCompletionSource> _waiting = [];
    private readonly TaskCompletionSource _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;

    private AgreedJournal(
        PeerPlace place,
        string subject,
        Action<ReadOnlyMemory<byte>> take,
        bool beginsWithMajority,
        ILoggerFactory loggers
    )
    {
        _place = place;
        _take = take;
        _logger = loggers.CreateLogger<AgreedJournal>();
        var run = new RunId(
            BinaryPrimitives.ReadUInt128BigEndian(new CanonicalWriter("journal").Hash(place.Peers.Digest).Text(subject).ToHash().ToArray())
        );
        _host = new PeerHost(
            place,
            new Greeting
            {
                Run = Field.Of(run),
                Peers = Field.Of(place.Peers.Digest),
                Job = subject,
            },
            reaches: null,
            loggers
        );
        (_journal, var progress) = ConsensusJournal.OpenOrCreate(
            Path.Combine(place.Folder, "agreement"),
            new RunCreated
            {
                SchemaVersion = Journal.SchemaVersion,
                Run = Field.Of(run),
                Job = subject,
                ModelHash = Field.Of(place.Peers.Digest),
                Clip = 1,
            }
        );
        if (progress.Snapshot.Last.Index > 0 && !File.Exists(NotesPath))
        {
            _journal.Dispose();
            throw Behind();
        }

        (_file, var notes) = LogEntryFile.Open(NotesPath);
        foreach (byte[] note in notes)
        {
            Take(note);
        }

        var rules = new ConsensusRules(
            _host.Self.Id,
            [.. place.Peers.Members.Select(m => m.Id)],
            place.Heartbeat * MissedBeats,
            place.Heartbeat,
            Limits
        )
        {
            BeginsWithMajority = beginsWithMajority,
        };
        _loop = new ConsensusLoop(rules, progress, _journal, _host.Others, files: null, place.Clock);
    }

    private string NotesPath => Path.Combine(_place.Folder, "notes");

    /// <summary>The listening address, with the bound port.</summary>
    public Uri Address => _host.Listener.Address;

    /// <summary>Faults when the journal can no longer store entries.</summary>
    public Task Broken => _broken.Task;

    /// <summary>Creates or resumes the journal in the folder and connects to the peers.</summary>
    /// <param name="place">This institution's identity, folder and peers.</param>
    /// <param name="subject">The journal's name; the same at every institution.</param>
    /// <param name="take">Called with each committed entry, in order. Stored entries are replayed before this method returns.</param>
    /// <param name="logging">Where log lines go.</param>
    /// <param name="beginsWithMajority">
    /// The operator's assertion that the journal is new, so that a majority may start without the others. Can lose entries if set later,
    /// after a disk loss while another institution is down.
    /// </param>
    /// <exception cref="IOException">The folder or the port cannot be used.</exception>
    /// <exception cref="InvalidDataException">The stored journal is damaged or is a different journal.</exception>
    public static async Task<AgreedJournal> StartAsync(
        PeerPlace place,
        string subject,
        Action<ReadOnlyMemory<byte>> take,
        Action<ILoggingBuilder> logging,
        bool beginsWithMajority = false
    )
    {
        Directory.CreateDirectory(place.Folder);
        var journal = new AgreedJournal(place, subject, take, beginsWithMajority, LoggerFactory.Create(logging));
        try
        {
            await journal._host.ListenAsync(journal.CreateService, logging);
            journal._running = journal.RunAsync();
            journal._host.Others.Start();
            return journal;
        }
        catch
        {
            await journal.DisposeAsync();
            throw;
        }
    }

    /// <summary>Appends an entry; completes when it is committed and applied locally. Waits indefinitely for a majority.</summary>
    /// <exception cref="ArgumentException">It is too long.</exception>
    public async Task AppendAsync(ReadOnlyMemory<byte> note, CancellationToken stop)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(note.Length, MaxNoteBytes - IdBytes);
        byte[] whole = [.. RandomNumberGenerator.GetBytes(IdBytes), .. note.Span];
        var id = new Guid(whole.AsSpan(0, IdBytes));
        var heard = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_taken)
        {
            _waiting.Add(id, heard);
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, _stop.Token);
        try
        {
            while (!heard.Task.IsCompleted)
            {
                // Resend to the current coordinator: messages may be lost.
                _loop.Send(whole);
                await Task.WhenAny(heard.Task, _broken.Task, Task.Delay(2 * _place.Heartbeat, end.Token));
                end.Token.ThrowIfCancellationRequested();
                if (_broken.Task.IsFaulted)
                {
                    await _broken.Task;
                }
            }
        }
        finally
        {
            lock (_taken)
            {
                _waiting.Remove(id);
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(_running);
        await _host.DisposeAsync();
        _journal.Dispose();
        _file.Dispose();
        _stop.Dispose();
    }

    void IAgreementListener.Recall(ConsensusSnapshot state) { }

    void IAgreementListener.Agreed(ConsensusSnapshot before, ConsensusSnapshot now, ImmutableArray<Agreement.RoundCommitted> rounds) { }

    void IAgreementListener.Follows(NodeId coordinator) { }

    void IAgreementListener.TookOffice(ConsensusSnapshot state) { }

    void IAgreementListener.LeftOffice() { }

    void IAgreementListener.RolledBack(ConsensusEffect.RolledBack rollback) =>
        RollbackLog.Warn(_logger, rollback.Stored, rollback.Acknowledged, _place.Peers.NameOf(rollback.Witness));

    void IAgreementListener.Skipped(ConsensusSnapshot to)
    {
        // The gap is permanent. Move the file aside so that the next start also asks for a copy. An open file would be restored.
        _file.Dispose();
        FileRename.Move(NotesPath, $"{NotesPath}.behind", overwrite: true);
        _broken.TrySetException(Behind());
    }

    void IAgreementListener.Noted(long index, ReadOnlyMemory<byte> note)
    {
        if (index > _file.Last && !_broken.Task.IsCompleted)
        {
            _file.Append(index, note.Span);
            Take(note);
        }
    }

    private InvalidDataException Behind() =>
        new(
            $"{_place.Folder} is too far behind: the others have compacted the log entries that it needs. Copy the file 'notes' of another institution there, and start this one again."
        );

    private AgreementService CreateService(PinnedKeys keys, Greeting greeting) =>
        new(keys, greeting, _host.Others, _loop, Propose, find: _ => null, _stop.Token);

    private async Task RunAsync()
    {
        try
        {
            await _loop.RunAsync(this, _stop.Token);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            _broken.TrySetException(e);
        }
    }

    private void Take(ReadOnlyMemory<byte> note)
    {
        TaskCompletionSource? waiting;
        var id = new Guid(note.Span[..IdBytes]);
        lock (_taken)
        {
            if (!_taken.Add(id))
            {
                return;
            }

            _waiting.TryGetValue(id, out waiting);
        }

        _take(note[IdBytes..]);
        waiting?.TrySetResult();
    }

    /// <summary>Proposes an entry forwarded by another institution.</summary>
    private void Propose(ReadOnlyMemory<byte> note)
    {
        if (note.Length is >= IdBytes and <= MaxNoteBytes)
        {
            _loop.Propose(note);
        }
    }
}
