using System.Net;
using DemoFl.Chaos.Network;
using DemoFl.Mesh.Links;
using DemoFl.Relay.Members;
using Microsoft.Extensions.Logging.Abstractions;
using static DemoFl.Institution.Tests.Servers.ServiceClusterTests;

namespace DemoFl.Institution.Tests;

/// <summary>The last peer to finish must not leave before the first has heard of it, or the first stays until its time limit.</summary>
[Slow]
public sealed class PeerDepartureTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Streets _streets = new(2);
    private readonly IdentityKey[] _keys = [IdentityKey.Create(), IdentityKey.Create()];
    private readonly List<PeerHost> _hosts = [];
    private PeerNetwork _first = null!;
    private PeerNetwork _last = null!;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Finish_WhileTheLinkIsSlowOrDown_WaitsUntilThePeerHasHeard(bool isDown)
    {
        if (isDown)
        {
            _streets.CutOneWay(1, 0);
            await UntilAsync(() => _last.Reached.Count == 0);
        }
        else
        {
            _streets.StallOneWay(1, 0);
        }

        _last.Finish();
        Assert.True(_last.Unfinished);

        _streets.Heal();
        await UntilAsync(() => !_last.Unfinished);
        await UntilAsync(() => !_first.Unfinished);
    }

    [Fact]
    public async Task Finish_AfterThePeerHasFinishedAndGone_DoesNotWaitForIt()
    {
        _streets.Cut(0, 1);
        _last.Finish();

        await UntilAsync(() => !_last.Unfinished);
        Assert.True(_first.Unfinished);
    }

    [Fact]
    public async Task FinishAsync_WithoutAStay_WaitsBrieflyForTheAcknowledgement()
    {
        _streets.CutOneWay(1, 0);

        var leaving = _last.FinishAsync(TimeSpan.Zero, notify: Assert.Fail, CancellationToken.None);

        Assert.False(leaving.IsCompleted);
        await leaving.WaitAsync(Timeouts.Hang);
    }

    [Fact]
    public async Task FinishAsync_WithASlowPeer_NamesItAndEndsWithIt()
    {
        var notices = new EventLog<string>();
        var staying = _first.FinishAsync(TimeSpan.FromMinutes(5), notices.Add, CancellationToken.None);

        Assert.Contains("300 s for p1", await notices.WhenAsync<string>(), StringComparison.Ordinal);
        Assert.False(staying.IsCompleted);
        _last.Finish();
        await staying.WaitAsync(Timeouts.Hang);
    }

    public async ValueTask InitializeAsync()
    {
        _first = await ListenAsync(0);
        _last = await ListenAsync(1);
        _first.Start();
        _last.Start();
        _first.Finish();
        await UntilAsync(() => _last is { Unfinished: false, Reached.Count: 1 });
    }

    public async ValueTask DisposeAsync()
    {
        await _streets.DisposeAsync();
        await Task.WhenAll(_hosts.Select(host => host.DisposeAsync().AsTask()));
        Dispose();
    }

    public void Dispose()
    {
        Array.ForEach(_keys, key => key.Dispose());
        _folder.Dispose();
    }

    private async Task<PeerNetwork> ListenAsync(int peer)
    {
        var place = new PeerPlace
        {
            Peers = new PeerList("test", [.. _keys.Select((key, i) => new Peer($"p{i}", _streets.AddressOf(peer, i), key.PublicKey))]),
            Key = _keys[peer],
            Folder = Directory.CreateDirectory(_folder[$"p{peer}"]).FullName,
            Address = IPAddress.Loopback,
            Heartbeat = TimeSpan.FromSeconds(2),
        };
        var host = new PeerHost(place, new Greeting(), reaches: null, NullLoggerFactory.Instance);
        _hosts.Add(host);
        await host.ListenAsync((keys, greeting) => new IdleService(keys, greeting, host.Others), _ => { });
        _streets.Lead(peer, host.Listener.Address.Port);
        return host.Others;
    }

    private sealed class IdleService(PinnedKeys keys, Greeting greeting, PeerNetwork others)
        : PeerService(keys, greeting, others, CancellationToken.None)
    {
        protected override Task<ModelSnapshot?> FindAsync(NodeId caller, ParametersRequest request) =>
            Task.FromResult<ModelSnapshot?>(null);

        protected override ValueTask TakeAsync(NodeId caller, Word word) => ValueTask.CompletedTask;
    }
}
