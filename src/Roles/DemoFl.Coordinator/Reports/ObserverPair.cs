using DemoFl.Relay;

namespace DemoFl.Coordinator.Reports;

/// <summary>Passes everything to one observer, and then to another.</summary>
internal sealed class ObserverPair(IRunObserver first, IRunObserver next) : IRunObserver
{
    public void On(CoordinatorEvent happened)
    {
        first.On(happened);
        next.On(happened);
    }

    public void On(RoundReport report)
    {
        first.On(report);
        next.On(report);
    }
}
