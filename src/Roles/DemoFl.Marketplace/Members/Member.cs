using System.Numerics;
using DemoFl.Market;
using DemoFl.Tables;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace.Members;

/// <summary>
/// A market member, which shares datasets, buys models, or both. Rows and keys stay in its folder. It makes only outbound connections, so
/// it works behind a firewall. Thread-safe.
/// </summary>
internal sealed class Member : IAsyncDisposable
{
    private readonly MemberContext _links;
    private readonly TimeProvider _clock;
    private readonly OwnerSide _owner;
    private readonly BuyerSide _buyer;
    private readonly KnownSales _sales;
    private readonly MemberWorker _worker;

    /// <param name="settings">The member's name, folder and market.</param>
    /// <param name="web">The HTTP client; owned by the caller.</param>
    /// <param name="clock">Time source.</param>
    /// <param name="log">The logger. It also gets the warnings about a purchased model, when that is delivered.</param>
    /// <exception cref="IOException">The folder cannot be used.</exception>
    /// <exception cref="InvalidDataException">A file in it is damaged.</exception>
    public Member(MemberSettings settings, HttpClient web, TimeProvider clock, ILogger log)
    {
        var folder = new MemberFolder(settings.Folder);
        _links = new MemberContext(settings, folder, new MarketClient(web, settings.Market, folder.Key, clock));
        _clock = clock;
        _sales = new KnownSales(folder.Sales);
        _owner = new OwnerSide(_links);
        _buyer = new BuyerSide(_links);
        _worker = new MemberWorker(_links, _owner, _buyer, _sales, clock, log);
    }

    /// <summary>Display name.</summary>
    public string Name => _links.Name;

    /// <summary>The member's account.</summary>
    public Account Account => _links.Account;

    /// <summary>URL of the market's server.</summary>
    public Uri Market => _links.Address;

    /// <summary>The current connection error; null while the market is reachable.</summary>
    public string? Problem => _worker.Problem;

    /// <summary>This member's shared datasets.</summary>
    public IEnumerable<OwnTable> Tables => _owner.Tables;

    internal IEnumerable<KnownSale> Sales => _sales.All;

    internal OwnerSide Owner => _owner;

    internal BuyerSide Buyer => _buyer;

    internal MemberContext Links => _links;

    internal MemberFolder Folder => _links.Folder;

    /// <summary>Starts the background worker, which runs until the member is disposed.</summary>
    public void Start() => _worker.Start();

    /// <summary>Waits for a state change or a timeout.</summary>
    /// <returns>The version to pass to the next call.</returns>
    public Task<long> NewsAsync(long after, TimeSpan patience, CancellationToken stop) => _worker.NewsAsync(after, patience, stop);

    /// <summary>Shares a dataset: publishes its metadata and keeps a local copy of its rows.</summary>
    /// <param name="path">The table's file.</param>
    /// <param name="name">Display name.</param>
    /// <param name="schema">Columns usable as features or targets; null infers all from the file.</param>
    /// <param name="rules">The owner's policy.</param>
    /// <param name="stop">Cancels the request.</param>
    /// <exception cref="InvalidDataException">The file is not a table, or has no rows.</exception>
    public async Task<OwnTable> ShareAsync(string path, string name, TableSchema? schema, OwnerRules rules, CancellationToken stop) =>
        await ShareAsync(OwnTable.Of(path, name, schema ?? TableDescription.Of(path), rules), path, stop);

    internal async Task<OwnTable> ShareAsync(OwnTable table, string path, CancellationToken stop)
    {
        await _owner.ShareAsync(table, path, stop);
        _worker.Ring();
        return table;
    }

    /// <summary>Changes a dataset's policy, and returns a sentence on each consent that was given under looser rules.</summary>
    /// <exception cref="KeyNotFoundException">There is no such table.</exception>
    /// <exception cref="InvalidDataException">Its policy is no longer the version that is to be replaced.</exception>
    public Task<string[]> ChangeAsync(string table, OwnerRules rules, CancellationToken stop, string? replaced = null)
    {
        stop.ThrowIfCancellationRequested();
        string[] notices = _owner.Change(table, rules, replaced, _sales.All);
        _worker.Ring();
        return Task.FromResult(notices);
    }

    /// <summary>Withdraws a dataset from the market.</summary>
    /// <exception cref="InvalidDataException">A sale still needs it.</exception>
    public async Task WithdrawAsync(string table, CancellationToken stop)
    {
        var now = _clock.GetUtcNow();
        await _owner.WithdrawAsync(table, _sales.All.Where(sale => now <= sale.Request.Deadline), stop);
        _worker.Ring();
    }

    /// <summary>All datasets listed in the market.</summary>
    public Task<IReadOnlyList<SharedTable>> OthersAsync(CancellationToken stop) => _links.Client.TablesAsync(stop);

    /// <summary>Drafts an order from columns that the market's datasets have in common.</summary>
    /// <param name="title">The model's name.</param>
    /// <param name="purpose">The intended use.</param>
    /// <param name="target">The column to predict.</param>
    /// <param name="columns">The features; null for all common columns.</param>
    /// <param name="stop">Cancels the request.</param>
    /// <exception cref="InvalidDataException">Too few tables have these columns.</exception>
    public async Task<ModelRequest> DraftAsync(
        string title,
        string purpose,
        string target,
        IReadOnlyCollection<string>? columns,
        CancellationToken stop
    )
    {
        var offered = await OfferedAsync(stop);
        var choice = offered.Choose(target, columns ?? [.. offered.All.Select(c => c.Field.Name)]);
        return new ModelRequest
        {
            Market = default,
            Buyer = default,
            BuyerName = "",
            Key = default,
            Title = title,
            Purpose = purpose,
            Schema = choice.Schema.ToJson(),
            Usual = choice.Usual,
            Money = 5 * MarketSettings.Unit,
            Owners = Math.Min(offered.OwnersFor(choice).Count(), ModelRequest.MostOwners),
            Deadline = _clock.GetUtcNow().AddDays(1),
        };
    }

    /// <summary>Orders a model.</summary>
    /// <returns>The sale's ID.</returns>
    /// <exception cref="InvalidDataException">The order is invalid; the message says why.</exception>
    public Task<string> OrderAsync(ModelRequest draft, CancellationToken stop) => OrderAsync(draft, ownersDifferIn: [], stop);

    /// <summary>Orders a model, and declares the columns in which the owners' categories or scales really differ.</summary>
    internal async Task<string> OrderAsync(ModelRequest draft, IReadOnlyList<string> ownersDifferIn, CancellationToken stop)
    {
        var offered = await OfferedAsync(stop);
        var columns = draft.Columns();
        if (new ColumnDifferences(offered, columns, ownersDifferIn).Refusal is { } refusal)
        {
            throw new InvalidDataException(refusal);
        }

        string sale = await _buyer.OrderAsync(draft, ownersDifferIn, stop);
        _worker.Ring();
        return sale;
    }

    /// <summary>Starts the sale with the owners who have consented so far.</summary>
    /// <exception cref="InvalidDataException">Too few owners have consented.</exception>
    public Task BeginAsync(string sale, CancellationToken stop) => _buyer.BeginAsync(Known(sale), stop);

    /// <summary>Cancels an unpaid order.</summary>
    public Task TakeBackAsync(string sale, CancellationToken stop) => _links.Client.TakeBackAsync(Known(sale).Id, stop);

    /// <summary>Consents to a request on the user's behalf.</summary>
    /// <exception cref="InvalidDataException">The request is not open to this owner, or its rows are unsuitable.</exception>
    public async Task AgreeAsync(string sale, CancellationToken stop)
    {
        await _owner.AgreeAsync(Known(sale), stop);
        _worker.Ring();
    }

    /// <summary>Declines a request on the user's behalf. The decision is stored.</summary>
    /// <exception cref="InvalidDataException">The sale has begun with this member's consent.</exception>
    public Task DeclineAsync(string sale, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        _owner.Decline(Known(sale));
        _worker.Ring();
        return Task.CompletedTask;
    }

    /// <summary>Other members' requests, by sale ID.</summary>
    public IReadOnlyDictionary<string, ModelRequest> Requests =>
        _sales.All.Where(s => s.Request.Buyer != Account).ToDictionary(s => s.Id, s => s.Request);

    /// <summary>Validation RMSE by step, in the target's unit, as reported so far.</summary>
    public IReadOnlyList<(int Steps, double Off)> ErrorsOf(string sale)
    {
        if (_sales.Find(sale) is not { Agreed: { } agreed } known)
        {
            return [];
        }

        return [.. known.Facts.Errors.Select(e => (e.Steps, agreed.UsuallyOff(e.Error)))];
    }

    /// <summary>The reason why a sale failed; null if it has not.</summary>
    public string? FailureOf(string sale) =>
        _sales.Find(sale)?.Facts is { Stage: SaleStage.Stopped or SaleStage.Ended } facts ? facts.Reason : null;

    /// <summary>Intercept and coefficients of a purchased model, in original units; null until it is delivered.</summary>
    public IReadOnlyList<(string Input, double Adds)>? ModelOf(string sale) =>
        _buyer.Find(sale)?.Weights is { } weights && _sales.Find(sale) is { } known
            ? [.. known.Columns.Names.Zip(known.Columns.InOwnUnits(weights))]
            : null;

    /// <summary>Each participant's role and payout for a sale, in currency units.</summary>
    public async Task<IReadOnlyList<(string Name, string Part, double Earned)>> PayAsync(string sale, CancellationToken stop)
    {
        var known = Known(sale);
        var terms = known.Agreed?.Terms ?? throw new KeyNotFoundException();
        var consents = known.Agreed.Consents;
        var trainers = terms.Trainers.Select(trainer => new Payee(trainer, consents[trainer].Name, "trains"));
        var validators = terms.Validators.Select(validator => new Payee(validator, consents[validator].Name, "checks"));
        Payee[] payees =
        [
            .. trainers.Concat(validators).OrderBy(owner => owner.Name, StringComparer.Ordinal),
            new(terms.Aggregator, "market", "adds up"),
            new(known.Request.Buyer, "buyer", "gets back"),
        ];
        return await Task.WhenAll(payees.Select(PayoutAsync));

        async Task<(string Name, string Part, double Earned)> PayoutAsync(Payee payee)
        {
            var earned = await _links.FundsOf(known.Request).EarnedAsync(known.Facts.Number, payee.Account, stop);
            return (payee.Name, payee.Role, (double)earned / (double)MarketSettings.Unit);
        }
    }

    /// <summary>This member's balance.</summary>
    public Task<BigInteger> BalanceAsync(CancellationToken stop) => _links.Wallet.Chain.BalanceOfAsync(Account, stop);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _worker.DisposeAsync();
        _owner.Dispose();
        _links.Dispose();
    }

    internal static long CountRows(string path)
    {
        using var table = TableReader.Open(path);
        long rows = 0;
        while (table.Read())
        {
            rows++;
        }

        return rows;
    }

    /// <summary>The other members' datasets. A buyer cannot take part in its own sale.</summary>
    internal async Task<OfferedColumns> OfferedAsync(CancellationToken stop) =>
        new((await OthersAsync(stop)).Where(t => t.Owner != Account));

    /// <summary>The reasons to doubt the model of one of this member's orders.</summary>
    internal Diagnostic[] WarningsOf(KnownSale sale) => [.. ModelWarnings.Of(sale, _buyer.Find(sale.Id))];

    internal KnownSale Known(string sale) => _sales.Find(sale) ?? throw new KeyNotFoundException();

    private sealed record Payee(Account Account, string Name, string Role);
}
