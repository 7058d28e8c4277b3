using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Tls;

namespace DemoFl.Hosting.Output;

/// <summary>A run's events as JSON objects, one a line: what <c>--json</c> prints and what a parent process reads. Thread-safe.</summary>
internal sealed class EventLines(TextWriter output) : IRunObserver
{
    private readonly Lock _gate = new();

    public void On(CoordinatorEvent happened)
    {
        if (RunLine.Of(happened) is { } line)
        {
            Write(line);
        }
    }

    public void On(RoundReport report) => Write(new RunLine.RoundCommitted(ReportedRound.Of(report)));

    /// <summary>What happens to the server's TLS certificate.</summary>
    public void On(CertificateNews news)
    {
        RunLine line = news switch
        {
            CertificateNews.Renewed m => new RunLine.CertificateRenewed(m.NotAfter.UtcDateTime),
            CertificateNews.Unusable m => new RunLine.CertificateUnusable(m.Reason),
            CertificateNews.Expiring m => new RunLine.CertificateExpires(m.NotAfter.UtcDateTime),
            _ => throw new ArgumentOutOfRangeException(nameof(news)),
        };
        Write(line);
    }

    public void Write(EventLine line)
    {
        string json = line.ToJson();
        lock (_gate)
        {
            output.WriteLine(json);
            output.Flush();
        }
    }
}
