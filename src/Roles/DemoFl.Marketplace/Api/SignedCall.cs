using System.Globalization;
using System.Security.Cryptography;
using DemoFl.Market;

namespace DemoFl.Marketplace;

/// <summary>Request authentication. Members sign each request with their account key, so the server stores no credentials.</summary>
internal static class SignedCall
{
    private const string Scheme = "DemoFl";

    /// <summary>Allowed clock skew. Requests are idempotent, so a replay within this window has no further effect.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(5);

    /// <summary>Builds a request's Authorization header.</summary>
    /// <param name="key">The caller's key.</param>
    /// <param name="market">The market's contract, which prevents replay on other markets.</param>
    /// <param name="method">The HTTP method.</param>
    /// <param name="path">Path and query.</param>
    /// <param name="body">The request body.</param>
    /// <param name="now">The time.</param>
    public static string HeaderFor(AccountKey key, Account market, string method, string path, ReadOnlySpan<byte> body, DateTimeOffset now)
    {
        string time = now.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
        return $"{Scheme} {key.Account} {time} {key.Sign(TextOf(market, method, path, body, time))}";
    }

    /// <summary>Verifies the header. Returns the signer, or the reason for rejection.</summary>
    public static (Account? Caller, string Reason) Read(
        string? header,
        Account market,
        string method,
        string path,
        ReadOnlySpan<byte> body,
        DateTimeOffset now
    )
    {
        string[] words = (header ?? "").Split(' ');
        bool namesAccount = words is [Scheme, var account, _, _] && Account.Is(account);
        if (!namesAccount || !long.TryParse(words[2], NumberStyles.None, CultureInfo.InvariantCulture, out long time))
        {
            return (null, "The call must be signed by an account of this market.");
        }

        if (Math.Abs(now.ToUnixTimeMilliseconds() - time) > Tolerance.TotalMilliseconds)
        {
            return (
                null,
                $"The call's time differs from this server's by more than {Tolerance.TotalMinutes} minutes. Set the clock of the machine that calls."
            );
        }

        var caller = new Account(words[1]);
        return AccountKey.IsSignedBy(caller, TextOf(market, method, path, body, words[2]), words[3])
            ? (caller, "")
            : (null, "The call's signature is not the account's.");
    }

    private static string TextOf(Account market, string method, string path, ReadOnlySpan<byte> body, string time) =>
        $"{market}\n{method} {path}\n{time}\n{Convert.ToHexStringLower(SHA256.HashData(body))}";
}
