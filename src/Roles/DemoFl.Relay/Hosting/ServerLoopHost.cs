using DemoFl.Coordinator;
using DemoFl.Relay.Presence;
using DemoFl.Relay.Services;

namespace DemoFl.Relay.Hosting;

/// <summary>A server's answers to the decisions that one run's loop delegates.</summary>
internal sealed class ServerLoopHost(RunId run, bool isQueued, Listener listener, SiteObstacles obstacles, FinalModelDelivery finalModel)
    : ILoopHost
{
    /// <summary>The wait for the parties of a resumed run; null if its end need not wait.</summary>
    private Func<Task>? _awaitParties;

    /// <summary>Unless the whole server is stopping, only the queued job is.</summary>
    public string? StopReason => isQueued && !listener.Readiness.HasEnded ? "the job is stopped" : null;

    public string? ObstacleOf(string site) => obstacles.Of(site);

    public void OnExposed(NodeId party) => listener.Current.Presence.AddExposure(party, run);

    /// <summary>Delays the end of a resumed run until its parties are back to hear of it. Call it before the run begins.</summary>
    public void DelayEndFor(ReturningParties parties, Func<bool> isPointless, CancellationToken cancellation) =>
        _awaitParties = () => parties.AwaitAsync(isPointless, cancellation);

    public async Task BeforeEndAsync(bool succeeded, CancellationToken stop, CancellationToken whileElected)
    {
        if (_awaitParties is not null)
        {
            await _awaitParties();
        }

        if (succeeded)
        {
            await finalModel.DeliverAsync(stop, whileElected);
        }
    }
}
