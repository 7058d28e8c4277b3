using System.Reflection;
using DemoFl.Market;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Marketplace.Desk;

/// <summary>The account that signed a request. A route with this parameter requires authentication.</summary>
internal sealed record Caller(Account Account)
{
    private static readonly object Key = new();

    /// <summary>Records the current request's signer.</summary>
    public static void Remember(HttpContext http, Account caller) => http.Items[Key] = new Caller(caller);

    /// <summary>The current request's signer; null if it has no valid signature.</summary>
    public static Caller? Of(HttpContext http) => http.Items[Key] as Caller;

    /// <exception cref="UnauthorizedAccessException">The request has no valid signature.</exception>
    public static Caller Require(HttpContext http) =>
        Of(http) ?? throw new UnauthorizedAccessException((string?)http.Items[typeof(Caller)] ?? "The call must be signed.");

    /// <summary>Binds the route parameter; throws if the request is not authenticated.</summary>
    public static ValueTask<Caller?> BindAsync(HttpContext http, ParameterInfo parameter)
    {
        return ValueTask.FromResult<Caller?>(Require(http));
    }

    /// <summary>Records why authentication failed.</summary>
    public static void Remember(HttpContext http, string reason) => http.Items[typeof(Caller)] = reason;
}
