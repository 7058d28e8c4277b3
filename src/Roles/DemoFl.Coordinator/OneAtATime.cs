using DemoFl.Relay;

namespace DemoFl.Coordinator;

/// <summary>Keeps the observers' promise: events come from the loop and reports from evaluations, but never two at once.</summary>
internal sealed class OneAtATime(params IRunObserver[] observers) : IRunObserver
{
    private readonly Lock _gate = new();

    public void On(CoordinatorEvent happened)
    {
        lock (_gate)
        {
            Array.ForEach(observers, o => o.On(happened));
        }
    }

    public void On(RoundReport report)
    {
        lock (_gate)
        {
            Array.ForEach(observers, o => o.On(report));
        }
    }
}
