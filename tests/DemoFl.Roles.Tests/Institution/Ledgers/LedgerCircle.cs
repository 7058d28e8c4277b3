using System.Net;
using DemoFl.Chaos.Network;
using DemoFl.Consent;
using DemoFl.Institution.Ledgers;
using DemoFl.Ledger;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Tests.Ledgers;

/// <summary>Real ledger institutions in one process, with connections that can be partitioned.</summary>
internal sealed class LedgerCircle : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly LogBook _log = new(LogLevel.Warning);
    private readonly IdentityKey[] _keys;
    private readonly LedgerMember?[] _members;
    private readonly int _blocks;

    public LedgerCircle(int institutions, int blocks)
    {
        _keys = [.. Enumerable.Range(0, institutions).Select(_ => IdentityKey.Create())];
        _members = new LedgerMember?[institutions];
        _blocks = blocks;
        Streets = new Streets(institutions);
        Seen = [.. _keys.Select(_ => new Witness())];
    }

    public bool HasEqualData { get; init; }

    public Streets Streets { get; }

    public IReadOnlyList<Witness> Seen { get; }

    public LedgerMember Member(int member) => _members[member]!;

    public string FolderOf(int member) => _folder[$"m{member}"];

    /// <summary>Starts or restarts an institution.</summary>
    /// <param name="member">Its index.</param>
    /// <param name="change">Alters its terms; null for the shared ones.</param>
    public async Task StartAsync(int member, Func<LedgerTerms, LedgerTerms>? change = null)
    {
        var peers = new PeerList("test", [.. _keys.Select((key, i) => new Peer($"m{i}", Streets.AddressOf(member, i), key.PublicKey))]);
        var holders = LedgerMemberSettings.HoldersOf(peers);
        var examples = Datasets.Load($"generated:train=200,test=50,size=4,classes=3,seed={(HasEqualData ? 0 : member)}").Train;
        var terms = new LedgerTerms
        {
            Holders = holders,
            Columns = examples.Input.Length,
            Classes = examples.Classes,
            Epsilon = 5,
        };
        var settings = new LedgerMemberSettings
        {
            Peers = peers,
            Key = _keys[member],
            Terms = change?.Invoke(terms) ?? terms,
            Holder = new Holder(holders.Index().First(h => h.Item.Name == $"m{member}").Index, _keys[member], examples),
            Gate = AnswerGate.WithoutOwner,
            Blocks = _blocks,
            Folder = FolderOf(member),
            Address = IPAddress.Loopback,
            Heartbeat = TimeSpan.FromMilliseconds(100),
            Clock = PatientClock.Shared,
            Farewell = TimeSpan.FromSeconds(20),
            LostVotes = block => Seen[member].LostVotes.Add(block),
            Reaches = reached => Seen[member].Reached.Add(reached.Count),
        };
        _members[member] = await LedgerMember.StartAsync(settings, Seen[member], _log.Configure);
        Streets.Lead(member, _members[member]!.Address.Port);
    }

    /// <summary>Stops an institution abruptly, like a crash.</summary>
    public async Task StopAsync(int member)
    {
        await _members[member]!.DisposeAsync();
        _members[member] = null;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_members.OfType<LedgerMember>().Select(m => m.DisposeAsync().AsTask()));
        await Streets.DisposeAsync();
        Array.ForEach(_keys, k => k.Dispose());
        _folder.Dispose();
        Assert.True(_log.Errors.Length == 0, string.Join('\n', _log.Errors));
    }

    internal sealed class Witness : ILedgerObserver
    {
        public EventLog<LedgerEvent> Events { get; } = new();

        /// <summary>Successive counts of reachable peers.</summary>
        public EventLog<int> Reached { get; } = new();

        public List<long> LostVotes { get; } = [];

        public void On(LedgerEvent happened) => Events.Add(happened);

        public Task<LedgerEvent.Added> ReachesAsync(long height) => Events.WhenAsync<LedgerEvent.Added>(e => e.State.Height >= height);
    }
}
