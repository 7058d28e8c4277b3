using DemoFl.Market;

namespace DemoFl.Marketplace;

/// <summary>Classifies exceptions for retry loops.</summary>
internal static class TransientFailure
{
    /// <summary>
    /// Whether a failure is external and possibly transient (network, disk, contract). Any other is a bug and is logged as one.
    /// </summary>
    public static bool IsForeseen(Exception e) =>
        e
            is MarketAwayException
                or HttpRequestException
                or IOException
                or UnauthorizedAccessException
                or InvalidDataException
                or ContractRefusalException
                or OperationCanceledException;
}
