using System.Net;
using System.Text;
using DemoFl.Chaos.Network;
using DemoFl.Institution.Journals;
using DemoFl.Mesh.Consensus;
using DemoFl.Relay.Members;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Tests.Journals;

/// <summary>
/// A journal replicated by three institutions over real connections has the same entries in the same order, despite crashes and partitions.
/// </summary>
[Slow]
public sealed class AgreedJournalTests : IAsyncDisposable
{
    private const int Members = 3;
    private static readonly TimeSpan Patience = Timeouts.Hang;

    private readonly TemporaryFolder _folder = new();
    private readonly LogBook _log = new(LogLevel.Warning);
    private readonly Streets _streets = new(Members);
    private readonly IdentityKey[] _keys = [.. Enumerable.Range(0, Members).Select(_ => IdentityKey.Create())];
    private readonly AgreedJournal?[] _journals = new AgreedJournal?[Members];
    private readonly EventLog<string>[] _heard = new EventLog<string>[Members];

    [Fact]
    public async Task Append_ByAllAtOnce_IsHeardByAllInOneOrder()
    {
        await Task.WhenAll(Enumerable.Range(0, Members).Select(StartAsync));
        await Task.WhenAll(Enumerable.Range(0, 30).Select(i => AppendAsync(i % Members, $"{i}")));
        await Task.WhenAll(Enumerable.Range(0, Members).Select(i => CountAsync(i, 30)));
        Assert.Equal(30, _heard[0].All.Distinct().Count());
        Assert.All(_heard, h => Assert.Equal(_heard[0].All, h.All));
    }

    [Fact]
    public async Task Append_OneGoneAndBack_ContinuesAndTellsItWhatItMissed()
    {
        await Task.WhenAll(Enumerable.Range(0, Members).Select(StartAsync));
        await AppendAsync(0, "before");
        await CountAsync(2, 1);
        await StopAsync(2);
        await AppendAsync(0, "meanwhile");
        await AppendAsync(1, "and again");
        await StartAsync(2);
        await CountAsync(2, 3);
        Assert.Equal(["before", "meanwhile", "and again"], _heard[2].All);

        // Restart all at once: every acknowledged entry must survive.
        for (int i = 0; i < Members; i++)
        {
            await StopAsync(i);
        }

        await Task.WhenAll(Enumerable.Range(0, Members).Select(StartAsync));
        await AppendAsync(2, "after");
        await Task.WhenAll(Enumerable.Range(0, Members).Select(i => CountAsync(i, 4)));
        Assert.All(_heard, h => Assert.Equal(["before", "meanwhile", "and again", "after"], h.All));
    }

    [Fact]
    public async Task Append_WithoutAMajority_WaitsForOne()
    {
        await Task.WhenAll(Enumerable.Range(0, Members).Select(StartAsync));
        await AppendAsync(0, "first");
        await StopAsync(1);
        await StopAsync(2);
        var lonely = AppendAsync(0, "lonely");
        using var soon = new CancellationTokenSource();
        var aborted = _journals[0]!.AppendAsync(Encoding.UTF8.GetBytes("given up"), soon.Token);
        await soon.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => aborted);
        Assert.False(lonely.IsCompleted);
        await StartAsync(1);
        await lonely.WaitAsync(Patience);
        Assert.Contains("lonely", _heard[0].All);
    }

    [Fact]
    public async Task Skipped_EntriesThatOthersHaveCompacted_LeavesNoNotesWithAGap()
    {
        await Task.WhenAll(Enumerable.Range(0, Members).Select(StartAsync));
        await AppendAsync(2, "before");

        ((IAgreementListener)_journals[2]!).Skipped(ConsensusSnapshot.Empty);
        await Assert.ThrowsAsync<InvalidDataException>(() => _journals[2]!.Broken);
        await StopAsync(2);

        Assert.Equal(["notes.behind"], Directory.GetFiles(_folder["m2"], "notes*").Select(Path.GetFileName));
    }

    public async ValueTask DisposeAsync()
    {
        for (int i = 0; i < Members; i++)
        {
            await StopAsync(i);
        }

        await _streets.DisposeAsync();
        Array.ForEach(_keys, k => k.Dispose());
        _folder.Dispose();
        Assert.Empty(_log.Errors);
    }

    private Task AppendAsync(int member, string note) =>
        _journals[member]!.AppendAsync(Encoding.UTF8.GetBytes(note), default).WaitAsync(Patience);

    private Task<string> CountAsync(int member, int notes) => _heard[member].WhenAsync<string>(_ => _heard[member].All.Count >= notes);

    private async Task StartAsync(int member)
    {
        var heard = _heard[member] = new EventLog<string>();
        var place = new PeerPlace
        {
            Peers = new PeerList("market", [.. _keys.Select((key, i) => new Peer($"m{i}", _streets.AddressOf(member, i), key.PublicKey))]),
            Key = _keys[member],
            Folder = _folder[$"m{member}"],
            Address = IPAddress.Loopback,
            Heartbeat = TimeSpan.FromMilliseconds(50),
            Clock = PatientClock.Shared,
        };
        _journals[member] = await AgreedJournal.StartAsync(
            place,
            "notes",
            note => heard.Add(Encoding.UTF8.GetString(note.Span)),
            _log.Configure
        );
        _streets.Lead(member, _journals[member]!.Address.Port);
    }

    private async Task StopAsync(int member)
    {
        if (Interlocked.Exchange(ref _journals[member], null) is { } journal)
        {
            await journal.DisposeAsync();
        }
    }
}
