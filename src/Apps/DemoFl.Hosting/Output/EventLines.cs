using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Tls;

namespace DemoFl.Hosting.Output;

/// <summary>A run's events as JSON objects, one a line: what <c>--json</c> prints and what a parent process reads. Thread-safe.</summary>
/// <param name="receive">Takes the events, one at a time.</param>
internal sealed class EventLines(Action<EventLine> receive) : IRunObserver
{
    private readonly Lock _gate = new();

    public EventLines(TextWriter output)
        : this(line => Print(line, output))
    {
    }

    /// <summary>Whether these are a queued job's events, whose diagnostics are for its analyst and not for this host's sink.</summary>
    public bool IsJobLog { get; init; }

    /// <summary>Names the nodes of each event; null to leave them at their ids.</summary>
    public Func<NodeId, string>? NameOf { get; init; }

    public void On(CoordinatorEvent happened)
    {
        if (RunLine.Of(happened) is { } line)
        {
            Write(NameOf is null ? line : line with { NodeNames = RunLine.NamesIn(happened, NameOf) });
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
        if (line is RunLine happened && !IsJobLog)
        {
            EventDiagnostics.Admit(happened);
        }

        lock (_gate)
        {
            receive(line);
        }
    }

    private static void Print(EventLine line, TextWriter output)
    {
        output.WriteLine(line.ToJson());
        output.Flush();
    }
}
