using DemoFl.Coordinator.Events;
using DemoFl.Jobs;

namespace DemoFl.Sdk;

/// <summary>Reports a server's events as progress. Takes the events of rounds one at a time.</summary>
internal sealed class RunEvents(LibraryCall call, JobTask task, NodeNames names)
{
    private readonly MetricHistory _history = new(task);
    private bool _hasWarnedOfClipping;

    public void Report(RunLine happened)
    {
        switch (happened)
        {
            case RunLine.RoundCommitted or RunLine.Evaluated:
                foreach (var (step, metrics) in _history.Add(happened))
                {
                    call.Report(new(MetricHistory.LineOf(step, metrics)) { Round = step, Metrics = metrics });
                }

                break;
            case RunLine.Warning warning:
                call.Announce($"{warning.Reason}.");
                break;
            case RunLine.SgdFallback fallback:
                call.Announce($"{fallback.Reason}.");
                break;
            case RunLine.PreparationLimited limited:
                call.Announce($"{limited.Reason}.");
                break;
            case RunLine.LegacyNodes or RunLine.StatisticsClipped:
                call.Warn(EventWords.Of(happened, names.Show));
                break;
            case RunLine.Clipped { Harmless: false } when !_hasWarnedOfClipping:
                _hasWarnedOfClipping = true;
                call.Warn(EventWords.Of(happened));
                break;
            case var _ when EventWords.Of(happened, names.Show) is { Length: > 0 } text:
                call.Report(new(call.Names.In(text)));
                break;
        }
    }
}
