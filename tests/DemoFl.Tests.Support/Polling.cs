namespace DemoFl.Tests;

/// <summary>Waits for states that have no signal.</summary>
internal static class Polling
{
    public static async Task UntilAsync(Func<bool> holds)
    {
        using var patience = new CancellationTokenSource(Timeouts.Hang);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!holds())
        {
            await pace.WaitForNextTickAsync(patience.Token);
        }
    }
}
