namespace DemoFl.Tests;

/// <summary>Time limits that a slow or busy machine does not reach.</summary>
internal static class Timeouts
{
    /// <summary>
    /// The job key <c>heartbeat</c> for jobs with a server. Three missed beats stay below the default close deadline, so there is no
    /// warning. A leader that ends is still noticed at once, by its connection.
    /// </summary>
    public const string Heartbeat = "9s";

    /// <summary>The longest wait for something that must happen. Only a test that hangs reaches it.</summary>
    public static readonly TimeSpan Hang = TimeSpan.FromMinutes(2);
}
