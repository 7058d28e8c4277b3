using System.Numerics;
using DemoFl.Marketplace.Members;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Marketplace.Pages;

/// <summary>A member's REST API, used by its pages and by other programs. <c>/openapi.json</c> describes it.</summary>
internal sealed class MemberRoutes(Member member)
{
    private const int MostSeconds = 25;

    private readonly ViewOfMember _view = new(member);

    public void Map(WebApplication web)
    {
        var api = web.MapGroup("/api").RequireAuthorization().WithTags("Market");
        api.MapGet("/state", StateAsync).WithSummary("Long-polls the member's state for changes since a version.");
        var uploads = new Uploads(member.Folder);
        var cleaning = uploads.KeepClean(TimeProvider.System);
        web.Lifetime.ApplicationStopped.Register(cleaning.Dispose);
        new DatasetRoutes(member, uploads).Map(api);
        new ModelRoutes(member, uploads).Map(api);

        api.MapPost("/requests/{sale}/yes", (string sale, CancellationToken stop) => member.AgreeAsync(sale, stop))
            .WithSummary("Agrees to a request.");
        api.MapPost("/requests/{sale}/no", (string sale, CancellationToken stop) => member.DeclineAsync(sale, stop))
            .WithSummary("Declines a request, or takes back a consent before the sale begins.");
        api.MapGet("/offers", OffersAsync).WithSummary("The catalogue: other members' datasets, grouped by their common columns.");
        api.MapPost("/offers/count", CountAsync).WithSummary("Counts the owners that have all given columns.");
        api.MapPost("/offers/check", CheckAsync).WithSummary("Lists the owners that can take part in an order, and its warnings.");
        api.MapPost("/orders", OrderAsync).WithSummary("Orders a model.");
        api.MapPost("/orders/{sale}/begin", (string sale, CancellationToken stop) => member.BeginAsync(sale, stop))
            .WithSummary("Begins with those owners who have agreed by now.");
        api.MapDelete("/orders/{sale}", (string sale, CancellationToken stop) => member.TakeBackAsync(sale, stop))
            .WithSummary("Cancels an unpaid order.");
    }

    public static BigInteger MoneyOf(double units) =>
        units is >= 0 and < 1e12
            ? (BigInteger)Math.Round(units * 1e9) * BigInteger.Pow(10, 9)
            : throw new InvalidDataException("An amount must be at least 0 and below 10^12.");

    private async Task<StateView> StateAsync(CancellationToken stop, long after = -1)
    {
        long version = await member.NewsAsync(after, TimeSpan.FromSeconds(MostSeconds), stop);
        return await _view.ReadAsync(version, stop);
    }

    private static ListedView Of(SharedTable table) => new(table.OwnerName, table.Name, table.Rows);

    private async Task<OfferView> OffersAsync(CancellationToken stop)
    {
        var offered = await member.OfferedAsync(stop);
        var columns = offered.All.Select(c => ViewOfMember.Of(c.Field, c.Owners));
        var collections = offered.Collections().Select(c => new CollectionView([.. c.Tables.Select(Of)], c.Columns));
        var datasets = offered.Tables.Select(t => Of(t) with { Schema = t.Schema });
        return new OfferView(offered.Tables.Count(), [.. columns], [.. collections], [.. datasets]);
    }

    private async Task<int> CountAsync(IReadOnlyList<string> columns, CancellationToken stop) =>
        (await member.OfferedAsync(stop)).CountOf(columns);

    private async Task<OrderCheckView> CheckAsync(OrderCheckRequest request, CancellationToken stop)
    {
        var offered = await member.OfferedAsync(stop);
        var columns = offered.Choose(request.Target, request.Columns);
        SharedTable[] able = [.. offered.OwnersFor(columns)];
        var differences = new ColumnDifferences(offered, columns, request.OwnersDifferIn ?? []);
        Diagnostic?[] checks =
        [
            SaleWarnings.OfSteps(request.Steps ?? SaleWarnings.UsualSteps, columns),
            .. differences.Warnings(includesEvident: false),
        ];
        Diagnostic[] found = [.. checks.OfType<Diagnostic>()];
        var owners = able.Select(Of);
        var tooSmall = offered.TablesFor(columns).Except(able).Select(Of);
        int rowsNeeded = 2 * columns.Names.Count;
        string? warning = found is [] ? null : string.Join(' ', found.WarningTexts());
        return new OrderCheckView([.. owners], [.. tooSmall], rowsNeeded, warning, found, differences.Refusal, [.. differences.Refused]);
    }

    private async Task<IdView> OrderAsync(OrderRequest wish, CancellationToken stop)
    {
        int steps = wish.Steps ?? SaleWarnings.UsualSteps;
        var draft = await member.DraftAsync(wish.Title.Trim(), wish.Purpose.Trim(), wish.Target, wish.Columns, stop);
        string id = await member.OrderAsync(
            draft with
            {
                Money = MoneyOf(wish.Money),
                Owners = wish.Owners,
                Sample = wish.Sample,
                LargestError = wish.LargestError,
                MinimumPart = wish.MinimumPercent is { } percent ? (int)Math.Round(100 * percent) : draft.MinimumPart,
                Steps = steps,
                Checks = Math.Min(10, steps),
                Deadline =
                    DateTimeOffset.UtcNow
                    + TimeSpan.FromHours(
                        wish.Hours is > 0 and <= 24 * 30
                            ? wish.Hours
                            : throw new InvalidDataException("The deadline must be within the next 30 days.")
                    ),
            },
            wish.OwnersDifferIn ?? [],
            stop
        );
        return new IdView(id);
    }
}
