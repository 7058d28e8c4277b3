using System.Net;
using DemoFl.Market;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Marketplace.Tests;

[Slow]
public sealed class MemberTests
{
    /// <summary>A captive proxy serves its own page until the user signs in.</summary>
    [Fact]
    public Task Member_BehindACaptiveProxy_ReportsItAndRecovers() =>
        GoOnAfterAsync(
            () => new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent("<html>Sign in</html>") },
            "is not a market's server. Does your network want you to sign in first?"
        );

    [Fact]
    public Task Member_AfterAnInternalError_Recovers() =>
        GoOnAfterAsync(() => throw new InvalidOperationException(), "Internal error. See the log.");

    /// <summary>Sale updates and requests use separate polls, and only the request poll fails.</summary>
    [Fact]
    public Task Member_WhoseQuestionsWereHeldUp_SaysNothingOfItLater() =>
        GoOnAfterAsync(() => new HttpResponseMessage(HttpStatusCode.BadGateway), "answers 502.", "/v1/questions");

    /// <summary>No call is in flight when the server restarts, so none fails: the next one reaches the new process.</summary>
    [Fact]
    public async Task Member_WhoseServerIsStartedAnewBetweenTwoCalls_TellsOfItsTablesAgain()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 3);
        using var door = new Door("/v1/sales");
        using var web = new HttpClient(door);
        await using var late = new Members.Member(
            new MemberSettings("late", Path.Combine(market.Folder, "late"), market.Server.Address),
            web,
            TimeProvider.System,
            NullLogger.Instance
        );
        late.Start();
        await market.Until(late, m => m.Problem is null);
        string path = Path.Combine(market.Folder, "late.csv");
        DiabetesTable.Write(path, row => row % 2 == 0);
        await late.ShareAsync(path, "Diabetes", null, new OwnerRules(), default);

        // The order ends the current long poll; the next poll is blocked.
        var stuck = door.Close();
        await market.OrderAsync(steps: 1, owners: 3);
        await stuck;
        await market.StopServerAsync();
        await market.StartServerAsync();
        door.Open();

        await market.Until(market.Buyer, m => m.Problem is null);
        var patience = DateTime.UtcNow + TriedMarket.Patience;
        long version = -1;
        while (!(await market.Buyer.OthersAsync(default)).Any(t => t.OwnerName == "late"))
        {
            Assert.True(DateTime.UtcNow < patience, "Nobody has heard of its table again.");
            version = await market.Buyer.NewsAsync(version, TimeSpan.FromMilliseconds(100), default);
        }
    }

    private static async Task GoOnAfterAsync(Func<HttpResponseMessage> trouble, string told, string where = "/")
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        using var proxy = new Proxy(trouble, where);
        using var web = new HttpClient(proxy);
        await using var member = new Members.Member(
            new MemberSettings("clinic", Path.Combine(market.Folder, "clinic"), market.Server.Address),
            web,
            TimeProvider.System,
            NullLogger.Instance
        );
        member.Start();
        await market.Until(member, m => m.Problem?.EndsWith(told, StringComparison.Ordinal) == true);
        proxy.IsOpen = true;
        await market.Until(member, m => m.Problem is null);
        Assert.Equal(100 * MarketSettings.Unit, await member.BalanceAsync(default));
    }

    /// <summary>Blocks requests to one path until released.</summary>
    private sealed class Door(string where) : DelegatingHandler(new SocketsHttpHandler())
    {
        private readonly TaskCompletionSource _stuck = new(TaskCreationOptions.RunContinuationsAsynchronously),
            _open = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool _isClosed;

        /// <returns>Completes when a request is blocked.</returns>
        public Task Close()
        {
            _isClosed = true;
            return _stuck.Task;
        }

        public void Open() => _open.SetResult();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (_isClosed && request.RequestUri!.AbsolutePath == where)
            {
                _stuck.TrySetResult();
                await _open.Task.WaitAsync(cancellationToken);
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class Proxy(Func<HttpResponseMessage> trouble, string where) : DelegatingHandler(new SocketsHttpHandler())
    {
        public bool IsOpen { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            IsOpen || !request.RequestUri!.AbsolutePath.StartsWith(where, StringComparison.Ordinal)
                ? await base.SendAsync(request, cancellationToken)
                : trouble();
    }
}
