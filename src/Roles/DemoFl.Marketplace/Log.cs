using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace;

/// <summary>Log messages of a market and its members. None contains a key, a decrypted value or a row.</summary>
internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Warning, "Sale {Sale} waits: {Reason}")]
    public static partial void SaleWaits(this ILogger log, string sale, string reason);

    [LoggerMessage(2, LogLevel.Warning, "Sale {Sale} stopped: {Reason}")]
    public static partial void SaleStopped(this ILogger log, string sale, string reason);

    [LoggerMessage(3, LogLevel.Warning, "The market does not answer: {Reason}. Trying again.")]
    public static partial void MarketIsAway(this ILogger log, string reason);

    [LoggerMessage(4, LogLevel.Warning, "Sale {Sale} could not continue on this member: {Reason}")]
    public static partial void PartFailed(this ILogger log, string sale, string reason);

    [LoggerMessage(5, LogLevel.Error, "A call failed.")]
    public static partial void CallFailed(this ILogger log, Exception exception);

    [LoggerMessage(6, LogLevel.Error, "Unexpected error. Trying again.")]
    public static partial void TriesAgain(this ILogger log, Exception exception);
}
