using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Tests;

/// <summary>Records a run's events and reports in order.</summary>
internal class RunLog : IRunObserver
{
    public EventLog<CoordinatorEvent> Events { get; } = new();

    public EventLog<RoundReport> Reports { get; } = new();

    /// <summary>Called synchronously from the coordinator's loop, before any node learns of the event.</summary>
    public Action<CoordinatorEvent>? Meanwhile { get; set; }

    public void On(CoordinatorEvent happened)
    {
        Events.Add(happened);
        Meanwhile?.Invoke(happened);
    }

    public void On(RoundReport report) => Reports.Add(report);
}
