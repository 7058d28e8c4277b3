using System.Security.Cryptography;

namespace DemoFl.Node.Connections;

/// <summary>Exponential waits with full jitter, so that a herd does not come back at once.</summary>
internal static class Backoff
{
    private const int FirstMs = 200;
    private const int LongestMs = 5_000;

    /// <summary>Several servers elect one of themselves in a second or three. After ten, something else is the matter.</summary>
    private const int ElectionMs = 500;
    private const int ElectionTries = 30;

    /// <summary>The wait before try number <paramref name="attempt"/> + 1.</summary>
    public static TimeSpan Delay(int attempt)
    {
        int ceiling = (int)Math.Min(LongestMs, FirstMs * Math.Pow(2, Math.Min(attempt, 10)));
        return TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(FirstMs / 2, ceiling));
    }

    /// <summary>Likewise before a server is asked again whether it coordinates: short while others may be electing it.</summary>
    public static TimeSpan DelayOfAsking(int attempt)
    {
        int ceiling = (int)Math.Min(LongestMs, ElectionMs * Math.Pow(2, Math.Clamp(attempt - ElectionTries, 0, 10)));
        return TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(FirstMs / 2, ceiling));
    }

    /// <summary>Whether no election explains so many questions in vain; true ever more seldom, since servers may be idle for months.</summary>
    public static bool IsTimeToDoubt(int attempt) => attempt > ElectionTries && int.IsPow2(attempt);
}
