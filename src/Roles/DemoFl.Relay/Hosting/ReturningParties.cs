using DemoFl.Coordinator.Storage;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// Delays the end of a run that a server has just resumed or taken over. The run may end at once, while its nodes still pause between two
/// attempts to connect. They would get neither the outcome nor the model.
/// </summary>
internal sealed class ReturningParties(LiveRun run, Job job, RunProgress progress, TimeProvider clock)
{
    private static readonly TimeSpan LookAround = TimeSpan.FromMilliseconds(50);

    /// <summary>The usual time in which every node finds its server, including those without data.</summary>
    private static readonly TimeSpan ShortestSearch = TimeSpan.FromSeconds(1);

    /// <summary>Longer than a node's longest pause between two attempts.</summary>
    private static readonly TimeSpan LongestSearch = TimeSpan.FromSeconds(6);

    private readonly int _parties = Math.Max(job.Rules.PreviousParties ?? job.Rules.MinimumNodes, (int)(progress.LastCommit?.Parties ?? 0));
    private readonly long _began = clock.GetTimestamp();

    /// <summary>A node whose relay link is refused may drop its session before it reads the outcome, so it does not count.</summary>
    public int Count => run.Sessions.All.Count(session => session.HasData && session.Mailbox is not null);

    /// <summary>Waits for the parties of the last commit, unless <paramref name="isPointless"/> becomes true.</summary>
    public async Task AwaitAsync(Func<bool> isPointless, CancellationToken cancellation = default)
    {
        while (clock.GetElapsedTime(_began) < (Count >= _parties ? ShortestSearch : LongestSearch) && !isPointless())
        {
            await Task.Delay(LookAround, clock, cancellation);
        }
    }
}
