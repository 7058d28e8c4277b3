using System.Net;
using System.Numerics;
using DemoFl.Market;
using DemoFl.Marketplace.Desk;
using DemoFl.Tables;
using Microsoft.Extensions.Logging;
using Member = DemoFl.Marketplace.Members.Member;

namespace DemoFl.Marketplace.Tests;

/// <summary>A market on this machine with its members, each with a folder of its own. Any of them can end and start again.</summary>
internal sealed class TriedMarket : IAsyncDisposable
{
    public const string Rejection = "This market takes no listings now.";

    /// <summary>Far longer than anything here takes.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private static readonly Lazy<PaillierKey> ShortKey = new(() => PaillierKey.Create(PaillierPublicKey.MinBits));

    private readonly TemporaryFolder _folder = new();
    private readonly LogBook _logs = new(LogLevel.Warning);
    private readonly HttpClient _web;
    private readonly Dictionary<string, Member> _members = [];

    private TimeProvider _clock = TimeProvider.System;
    private Func<MarketSettings, MarketSettings> _configure = settings => settings;

    private TriedMarket() => _web = new(new ConfirmationGate(this)) { Timeout = Timeouts.Hang };

    /// <summary>Sales stay in training until this task completes.</summary>
    public Task MaySettle { get; set; } = Task.CompletedTask;

    /// <summary>Whether the members get <see cref="Rejection"/> for each listing that they announce.</summary>
    public bool RejectsListings { get; set; }

    public MarketServer Server { get; private set; } = null!;

    public string Folder => _folder.Path;

    public IEnumerable<LogLine> Logged => _logs.Lines.All;

    public Member Buyer => _members["buyer"];

    public IEnumerable<Member> Owners => _members.Where(m => m.Key != "buyer").Select(m => m.Value);

    /// <summary>Opens a market with a buyer, and with clinics that have shared their part of the diabetes data.</summary>
    public static async Task<TriedMarket> OpenAsync(
        int clinics,
        OwnerRules? rules = null,
        Func<MarketSettings, MarketSettings>? configure = null,
        TimeProvider? clock = null
    )
    {
        var market = new TriedMarket();
        market._configure = configure ?? market._configure;
        market._clock = clock ?? market._clock;
        await market.StartServerAsync();
        market.Join("buyer");
        for (int i = 0; i < clinics; i++)
        {
            string name = $"clinic {i + 1}",
                path = market._folder[$"{name}.csv"];
            DiabetesTable.Write(path, row => row % clinics == i);
            var clinic = market.Join(name);
            await market.Until(clinic, m => m.Problem is null);
            await clinic.ShareAsync(path, "Diabetes", TableDescription.Of(path, DiabetesTable.Target), rules ?? new OwnerRules(), default);
        }

        await market.Until(market.Buyer, m => m.Problem is null);
        return market;
    }

    /// <summary>Waits until a member meets the condition.</summary>
    public async Task Until(Member member, Func<Member, bool> isSo)
    {
        using var end = new CancellationTokenSource(Patience);
        long version = -1;
        while (!isSo(member))
        {
            // Poll, because an error from the market raises no change notification.
            version = await member.NewsAsync(version, TimeSpan.FromMilliseconds(100), default);
            if (end.IsCancellationRequested)
            {
                throw new TimeoutException(
                    $"{member.Name} waits in vain. {member.Problem} {string.Join(" ", _logs.Lines.All.Select(l => l.Text))} {string.Join(" ", member.Sales.Select(s => $"{s.Facts.Stage} {s.Facts.Steps} {s.Facts.Reason}"))}"
                );
            }
        }
    }

    public async Task StartServerAsync() =>
        Server = await MarketServer.StartAsync(
            _configure(new MarketSettings { Folder = _folder["market"], Port = Server?.Address.Port ?? ReservedPorts.ForRestarts() }),
            _logs.Configure,
            _clock,
            default
        );

    public async Task StopServerAsync() => await Server.DisposeAsync();

    public Member Join(string name, string? invitation = null, Uri? ethereum = null)
    {
        var member = new Member(
            new MemberSettings(name, _folder[name], Server.Address) { Invitation = invitation, Ethereum = ethereum },
            _web,
            TimeProvider.System,
            _logs.CreateLogger(name)
        );
        member.Buyer.CreateKey = () => ShortKey.Value;
        _members[name] = member;
        member.Start();
        return member;
    }

    public async Task LeaveAsync(Member member)
    {
        _members.Remove(member.Name);
        await member.DisposeAsync();
    }

    /// <summary>Joins with a dataset of generated CSV lines.</summary>
    public async Task<Member> ListAsync(string name, string heading, Func<int, string> line, int rows = 40, OwnerRules? rules = null)
    {
        var owner = _members.GetValueOrDefault(name) ?? Join(name);
        await Until(owner, m => m.Problem is null);
        string path = _folder.Write($"{name}.csv", string.Join('\n', Enumerable.Range(0, rows).Select(line).Prepend(heading)));
        await owner.ShareAsync(path, "Visits", null, rules ?? new OwnerRules(), default);
        return owner;
    }

    /// <summary>Waits for the end of a sale, and for the model if it was sold.</summary>
    public async Task<SaleFacts> EndOfAsync(string sale)
    {
        await Until(Buyer, m => m.ModelOf(sale) is not null || m.Sales.Any(s => s.Id == sale && s.Facts.Stage == SaleStage.Ended));
        return Buyer.Known(sale).Facts;
    }

    public async Task<Member> RestartAsync(Member member)
    {
        await member.DisposeAsync();
        return Join(member.Name);
    }

    /// <summary>An order for all columns that clinics share.</summary>
    public async Task<string> OrderAsync(int steps, int owners, Func<ModelRequest, ModelRequest>? change = null)
    {
        var draft = await Buyer.DraftAsync("How diabetes goes on", "research", DiabetesTable.Target, null, default);
        return await Buyer.OrderAsync((change ?? (r => r))(draft with { Steps = steps, Checks = 1, Owners = owners }), default);
    }

    /// <summary>All clinics agree to an order.</summary>
    public async Task AgreeAsync(string sale)
    {
        foreach (var clinic in Owners)
        {
            await Until(clinic, m => m.Requests.ContainsKey(sale));
            await clinic.AgreeAsync(sale, default);
        }
    }

    /// <summary>The total balance of the contract and all members.</summary>
    public async Task<BigInteger> AllMoneyAsync()
    {
        // A withdrawal between two of the reads would be counted twice.
        var escrow = Buyer.Links.Escrow.Funds;
        await Until(Buyer, _ => _members.Values.All(m => escrow.OwedToAsync(m.Account, default).Result.IsZero));
        BigInteger sum = await escrow.MoneyAsync(default);
        foreach (var member in _members.Values)
        {
            sum += await member.BalanceAsync(default);
        }

        return sum;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members.Values)
        {
            await member.DisposeAsync();
        }

        await Server.DisposeAsync();
        _web.Dispose();
        _folder.Dispose();
        Assert.Empty(_logs.Errors);
    }

    private sealed class ConfirmationGate(TriedMarket market) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (market.RejectsListings && request.RequestUri!.AbsolutePath.StartsWith("/v1/tables/", StringComparison.Ordinal))
            {
                var complaint = new StringContent($$"""{"error": "{{Rejection}}"}""");
                return new HttpResponseMessage(HttpStatusCode.BadRequest) { Content = complaint };
            }

            string body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
            if (body.Contains("\"says\":\"confirmed\"", StringComparison.Ordinal))
            {
                await market.MaySettle.WaitAsync(cancellationToken);
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
