using System.Collections.Concurrent;
using System.Numerics;
using System.Text;
using System.Text.Json;
using DemoFl.Market;
using DemoFl.Marketplace.Desk;
using DemoFl.Marketplace.Members;
using DemoFl.Tables;
using static DemoFl.Marketplace.Pages.SaleViews;

namespace DemoFl.Marketplace.Pages;

/// <summary>Builds the view models of a member's pages. Thread-safe.</summary>
internal sealed class ViewOfMember(Member member)
{
    /// <summary>Cache of payouts, which are final once a sale is settled.</summary>
    private readonly ConcurrentDictionary<(string Sale, Account Who), BigInteger> _earned = [];

    public async Task<StateView> ReadAsync(long version, CancellationToken stop)
    {
        KnownSale[] sales = [.. member.Sales.OrderByDescending(s => s.Request.Deadline)];
        var me = new MeView(member.Name, member.Account.Address, await MoneyAsync(stop), member.Market, member.Problem)
        {
            IsEther = member.Folder.ChainId is not null || member.Links.Client.Facts?.Ethereum is not null,
        };
        TableView[] tables = [.. member.Tables.Select(t => Of(t, member))];
        var ofOthers = sales.Where(s => s.Request.Buyer != member.Account);
        var requests = await Task.WhenAll(ofOthers.Select(s => RequestAsync(s, stop)));
        var own = sales.Where(s => s.Request.Buyer == member.Account);
        var orders = await Task.WhenAll(own.Select(s => OrderAsync(s, stop)));
        return new StateView(version, me, tables, [.. requests.OfType<RequestView>()], orders);
    }

    public static TableView Of(OwnTable table, Member owner)
    {
        ColumnView[] columns = [.. SchemaOf(table.Schema).Fields.Select(f => Of(f))];
        string[] buyers = [.. table.Rules.Buyers.Select(b => b.Address)];
        var rules = new RulesView(Units(table.Rules.LeastPay), table.Rules.Purposes, buyers, table.Rules.AsksAlways, table.Rules.Version);
        return new TableView(table.Id, table.Name, table.Rows, columns, rules, Of(table.Shown(), owner));
    }

    public static PublishedView Of(SharedTable listing, Member owner)
    {
        var columns = SchemaOf(listing.Schema).Fields.Select(f => new PublishedColumn(f.Name, FactsOf(f, listing)));
        var attributed = listing with { Owner = owner.Account, OwnerName = owner.Name };
        string json = JsonSerializer.Serialize(attributed, MarketplaceJson.Default.SharedTable);
        return new PublishedView(listing.Rows, [.. columns], json);
    }

    public static ColumnView Of(SchemaField field, int tables = 1)
    {
        string type = field.Type switch
        {
            FieldType.Number or FieldType.Integer => "numbers",
            FieldType.YesNo => $"{field.Levels[0]} or {field.Levels[1]}",
            FieldType.Category => field.Levels.Length == 1 ? "1 category" : $"{field.Levels.Length} categories",
            FieldType.Date => "dates",
            _ => "text",
        };
        bool isYesNo = field.Type == FieldType.YesNo;
        bool canBeTarget = field.IsNumeric || isYesNo;
        return new ColumnView(field.Name, type, field.Unit, tables, canBeTarget, field.Question, isYesNo);
    }

    public static TableSchema SchemaOf(string json) => TableSchema.Parse(Encoding.UTF8.GetBytes(json));

    private static string FactsOf(SchemaField field, SharedTable listing)
    {
        FormattableString?[] facts =
        [
            $"{(field.HasLevels ? string.Join(", ", field.Levels) : Of(field).Type)}{(field.Unit is null ? "" : $" in {field.Unit}")}",
            field.Minimum is null ? null : (FormattableString)$"at least {field.Minimum}",
            field.Maximum is null ? null : (FormattableString)$"at most {field.Maximum}",
            listing.Usual.TryGetValue(field.Name, out var usual)
                ? (FormattableString)$"about {usual.Centre:g12} ± {usual.Spread:g12}"
                : null,
        ];
        return string.Join("; ", facts.OfType<FormattableString>().Select(FormattableString.Invariant));
    }

    private static IReadOnlyList<ErrorView> ErrorsOf(KnownSale sale)
    {
        if (sale.Agreed is not { } agreed)
        {
            return [];
        }

        return [.. sale.Facts.Errors.Select(e => new ErrorView(e.Steps, agreed.UsuallyOff(e.Error)))];
    }

    private async Task<double?> MoneyAsync(CancellationToken stop)
    {
        try
        {
            return Units(await member.BalanceAsync(stop));
        }
        catch (Exception e) when (e is MarketAwayException or HttpRequestException)
        {
            return null;
        }
    }

    private async Task<RequestView?> RequestAsync(KnownSale sale, CancellationToken stop)
    {
        var (state, table, why) = member.Owner.StateOf(sale);
        bool isIn = sale.Agreed?.Consents.ContainsKey(member.Account) == true;
        if (state == RequestState.Finished && !isIn && table is null)
        {
            // Hide sales that ran without this member.
            return null;
        }

        var request = sale.Request;
        var target = sale.Target;
        string? role = null;
        if (isIn)
        {
            role = sale.Agreed!.Terms.Trainers.Contains(member.Account) ? "trains" : "checks";
        }

        return new RequestView
        {
            Id = sale.Id,
            Title = request.Title,
            Purpose = request.Purpose,
            MayChange = member.Owner.MayChange(sale),
            Buyer = request.PlainBuyerName,
            BuyerAccount = request.Buyer.Address,
            IsBuyerKnown = member.Folder.KnownBuyers.Contains(request.Buyer),
            State = state,
            Why = why,
            Table = table?.Name,
            Target = target.Name,
            Columns = [.. sale.Columns.Schema.Fields.Where(f => f != target).Select(f => f.Name)],
            Pay = Units((sale.Agreed?.AsStarted ?? request).PayOfTrainer),
            Sample = request.Sample,
            Deadline = request.Deadline,
            Steps = sale.Facts.Steps,
            OfSteps = request.Steps,
            Errors = isIn ? ErrorsOf(sale) : [],
            Role = role,
            Earned = isIn ? await EarnedAsync(sale, member.Account, stop) : null,
            Terms = TermsOf(sale, member.Owner.AgreedTo(sale.Id)?.Consent.ReadConsent().LeastPay ?? table?.Rules.LeastPay ?? 0),
            Status = await StatusAsync(sale, stop),
        };
    }

    private async Task<OrderView> OrderAsync(KnownSale sale, CancellationToken stop)
    {
        var request = sale.Request;
        var target = sale.Target;
        var status = await StatusAsync(sale, stop);
        if (await ShortageAsync(sale, stop) is { } shortage)
        {
            status = status with { Notices = [shortage, .. status.Notices] };
        }

        return new OrderView
        {
            Id = sale.Id,
            Title = request.Title,
            Purpose = request.Purpose,
            Stage = sale.Facts.Stage,
            Reason = sale.Facts.Reason,
            Target = target.Name,
            Unit = target.Unit,
            Agreed = sale.Facts.Consents.Count,
            Wanted = request.Owners,
            Sample = request.Sample,
            Deadline = request.Deadline,
            Steps = sale.Facts.Steps,
            OfSteps = request.Steps,
            Errors = ErrorsOf(sale),
            Money = Units(request.Money),
            Back = await EarnedAsync(sale, member.Account, stop),
            Owners = await OwnersAsync(sale, stop),
            HasModel = member.Buyer.Find(sale.Id)?.Weights is not null,
            Terms = TermsOf(sale, leastPay: 0),
            Status = status,
        };
    }

    /// <summary>Null unless an open order has too few owners left.</summary>
    private async Task<string?> ShortageAsync(KnownSale sale, CancellationToken stop)
    {
        try
        {
            var atOrder = member.Buyer.Find(sale.Id)?.Listings ?? [];
            return sale.IsOpen ? OwnerShortage.Of(sale, await member.OfferedAsync(stop), new OfferedColumns(atOrder)) : null;
        }
        catch (Exception e) when (e is MarketAwayException or InvalidDataException)
        {
            // The page says why the market does not answer.
            return null;
        }
    }

    private async Task<StatusView> StatusAsync(KnownSale sale, CancellationToken stop) =>
        StatusOf(sale, isBuyer: sale.Request.Buyer == member.Account, member.WarningsOf(sale)) with
        {
            IsRefunded =
                sale.Facts.Stage == SaleStage.Ended && await EarnedAsync(sale, sale.Request.Buyer, stop) == Units(sale.Request.Money),
        };

    private async Task<IReadOnlyList<OwnerView>> OwnersAsync(KnownSale sale, CancellationToken stop)
    {
        if (sale.Agreed is not { } agreed)
        {
            return [.. sale.Consents.Select(c => new OwnerView(c.Name, true, null, null))];
        }

        // As in the contract: contribution is the leave-one-out increase in error. If all are zero, shares are equal.
        long[]? missed = null;
        if (sale.Facts.Found is { } found && !agreed.Request.PaysByOwnModels)
        {
            missed = [.. found.Others.Select(error => Math.Max(0, error - found.Last))];
        }

        double sum = missed?.Sum(m => (double)m) ?? 0;
        double? WorthOf(int trainer)
        {
            if (missed is null)
            {
                return null;
            }

            return sum > 0 ? missed[trainer] / sum : 1.0 / missed.Length;
        }

        var trainers = agreed.Terms.Trainers.Select((trainer, i) => ViewAsync(trainer, trains: true, WorthOf(i)));
        var validators = agreed.Terms.Validators.Select(validator => ViewAsync(validator, trains: false, worth: null));
        return await Task.WhenAll(trainers.Concat(validators));

        async Task<OwnerView> ViewAsync(Account owner, bool trains, double? worth) =>
            new(agreed.Consents[owner].Name, trains, worth, await EarnedAsync(sale, owner, stop));
    }

    /// <summary>Payout in currency units; null until the sale is settled.</summary>
    private async Task<double?> EarnedAsync(KnownSale sale, Account who, CancellationToken stop)
    {
        if (sale.Facts.Stage is not (SaleStage.Paid or SaleStage.Ended) || sale.Facts.Number.IsZero)
        {
            return null;
        }

        try
        {
            if (!_earned.TryGetValue((sale.Id, who), out var earned))
            {
                earned = await member.Links.FundsOf(sale.Request).EarnedAsync(sale.Facts.Number, who, stop);
                _earned[(sale.Id, who)] = earned;
            }

            return Units(earned);
        }
        catch (Exception e) when (e is MarketAwayException or HttpRequestException or InvalidDataException)
        {
            return null;
        }
    }
}
