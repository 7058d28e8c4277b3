using DemoFl.Coordinator.Events;
using DemoFl.Jobs;

namespace DemoFl.Sdk;

/// <summary>Reports a server's events as progress. Takes the events of rounds one at a time.</summary>
internal sealed class RunEvents(LibraryCall call, JobTask task, NodeNames names)
{
    private readonly MetricHistory _history = new(task);

    /// <summary>Reports an event from the log of a service's job.</summary>
    public void ReportQueued(RunLine happened)
    {
        if (!EventWords.IsRetoldByQueue(happened))
        {
            Report(happened);
        }
    }

    public void Report(RunLine happened)
    {
        EventDiagnostics.WithdrawOutdated(happened);
        switch (happened)
        {
            case RunLine.RoundCommitted or RunLine.Evaluated:
                foreach (var (step, metrics) in _history.Add(happened))
                {
                    call.Report(new(MetricHistory.LineOf(step, metrics)) { Round = step, Metrics = metrics });
                }

                break;
            case var _ when EventDiagnostics.Of(happened) is [_, ..] diagnostics:
                Array.ForEach(diagnostics, call.Sink.Add);
                break;
            case var _ when EventWords.Of(happened, names.Show) is { Length: > 0 } text:
                call.Report(new(call.Names.In(text)));
                break;
        }
    }
}
