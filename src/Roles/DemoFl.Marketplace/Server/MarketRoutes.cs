using System.Text.Json.Nodes;
using DemoFl.Market;
using DemoFl.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace DemoFl.Marketplace.Desk;

/// <summary>The market's HTTP interface, version 1. <c>/openapi.json</c> describes it.</summary>
internal static class MarketRoutes
{
    /// <summary>Maximum duration of a long poll.</summary>
    private const int MostSeconds = 30;

    public static void Map(WebApplication web, MarketService desk)
    {
        web.MapOpenApi("/openapi.json");
        web.MapGet("/", () =>
                Results.Text(
                    $"{desk.Facts.Name}: a market where models are bought, and data never shown.\nJoin it: demofl market join --market {"{this address}"}\n"
                )
            )
            .ExcludeFromDescription();
        var open = web.MapGroup("/v1").AddEndpointFilter(RequireVersionAsync);
        open.MapGet("/market", () => desk.Facts).WithSummary("The market's metadata. Like the chain, it needs no signature.");
        open.MapPost("/ethereum", (HttpContext http, JsonObject question) => desk.Chain.AnswerAsync(question, http.RequestAborted))
            .WithSummary("Ethereum JSON-RPC endpoint of the contracts' chain.");
        open.MapPut("/members/me", (HttpContext http, Caller caller, MemberFacts facts) =>
                desk.Members.MeetAsync(caller.Account, facts, http.RequestAborted)
            )
            .WithSummary("Joins the market and sets the caller's display name.");

        var market = open.MapGroup("").AddEndpointFilter((call, next) => AdmitAsync(desk.Members, call, next));

        market.MapGet("/tables", () => desk.Members.Tables).WithSummary("Lists the shared datasets.");
        market
            .MapPut("/tables/{table}", (Caller caller, string table, SharedTable shared) =>
                desk.Members.Share(caller.Account, shared with { Id = table })
            )
            .WithSummary("Lists a dataset of the caller in the market.");
        market
            .MapDelete("/tables/{table}", (Caller caller, string table) => desk.Members.Withdraw(caller.Account, table))
            .WithSummary("Withdraws a dataset.");

        market
            .MapGet("/sales", (HttpContext http, long after = 0, int wait = 0) =>
                desk.Sales.NewsAsync(after, Patience(wait), http.RequestAborted)
            )
            .WithSummary("Long-polls for sales changed since a version.");
        market.MapPost("/sales", (Caller caller, SignedText request) => desk.Ask(caller.Account, request)).WithSummary("Asks for a model.");
        market
            .MapDelete("/sales/{sale}", (Caller caller, string sale) => desk.TakeBack(caller.Account, Known(desk, sale)))
            .WithSummary("Cancels an unpaid request.");
        market
            .MapPost("/sales/{sale}/consents", (Caller caller, string sale, SignedText consent) =>
                desk.Agree(caller.Account, Known(desk, sale), consent)
            )
            .WithSummary("Agrees to take part.");
        market
            .MapDelete("/sales/{sale}/consents", (Caller caller, string sale) => desk.Retract(caller.Account, Known(desk, sale)))
            .WithSummary("Takes back the caller's consent before the sale begins.");
        market
            .MapPut("/sales/{sale}/refusal", (Caller caller, string sale, Refusal refusal) =>
                desk.Refuse(caller.Account, Known(desk, sale), refusal.Cause)
            )
            .WithSummary("Reports whether the caller declines, and whether only because of its least pay.");
        market
            .MapPost("/sales/{sale}/order", (HttpContext http, Caller caller, string sale, OrderedSale ordered) =>
                desk.OrderAsync(caller.Account, Known(desk, sale), ordered, http.RequestAborted)
            )
            .WithSummary("Submits the terms that were paid for in the contract.");
        market
            .MapGet("/sales/{sale}/model", (Caller caller, string sale) => desk.SoldTo(caller.Account, Known(desk, sale)).Sold[0])
            .WithSummary("The encrypted model, for its buyer.");
        market
            .MapGet("/sales/{sale}/means", (Caller caller, string sale) =>
                desk.SoldTo(caller.Account, Known(desk, sale)).Means ?? throw new KeyNotFoundException()
            )
            .WithSummary("The trainers' encrypted column means, for the model's buyer.");
        market
            .MapPost("/sales/{sale}/begin", (Caller caller, string sale) => desk.StartEarly(caller.Account, Known(desk, sale)))
            .WithSummary("Starts with the owners who have consented so far.");

        market
            .MapGet("/questions", (HttpContext http, Caller caller, int wait = 0) =>
                desk.Questions.ForAsync(caller.Account, Patience(wait), http.RequestAborted)
            )
            .WithSummary("Long-polls the caller's pending requests.");
        market
            .MapPost("/questions/{question}", (Caller caller, string question, SaleAnswer answer) =>
                desk.Questions.Answer(caller.Account, question, answer)
            )
            .WithSummary("Responds to a pending request.");
    }

    /// <summary>A signed call is a member's. Anybody else may read the open routes without stating a version.</summary>
    private static ValueTask<object?> RequireVersionAsync(EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        var headers = call.HttpContext.Request.Headers;
        string? mismatch = VersionHeader.Mismatch(headers[VersionHeader.Name], "the member", "the market");
        return mismatch is null || Caller.Of(call.HttpContext) is null ? next(call) : throw new InvalidDataException(mismatch);
    }

    /// <summary>Enforces the roster, and counts the caller as present during its call.</summary>
    private static async ValueTask<object?> AdmitAsync(
        MemberDirectory members,
        EndpointFilterInvocationContext call,
        EndpointFilterDelegate next
    )
    {
        if ((members.HasRoster ? Caller.Require(call.HttpContext) : Caller.Of(call.HttpContext)) is not { } caller)
        {
            return await next(call);
        }

        members.RequireAdmitted(caller.Account);
        members.Presence.Enter(caller.Account);
        try
        {
            return await next(call);
        }
        finally
        {
            members.Presence.Leave(caller.Account);
        }
    }

    private static TimeSpan Patience(int seconds) => TimeSpan.FromSeconds(Math.Clamp(seconds, 0, MostSeconds));

    private static string Known(MarketService desk, string sale) =>
        desk.Sales.Find(sale) is not null ? sale : throw new KeyNotFoundException();
}
