using DemoFl.Node;
using DemoFl.Relay;

namespace DemoFl.Measurements.Federations;

/// <summary>An observer that forwards selected events to callbacks.</summary>
internal sealed class Watch : IRunObserver, INodeObserver
{
    public Action<CoordinatorEvent> Happened { get; init; } = _ => { };

    public Action<RoundReport> Reported { get; init; } = _ => { };

    public void On(CoordinatorEvent happened) => Happened(happened);

    public void On(RoundReport report) => Reported(report);

    public void On(string node, NodeEvent happened) { }
}
