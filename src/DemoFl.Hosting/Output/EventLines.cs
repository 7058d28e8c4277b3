using System.Text.Json;
using System.Text.Json.Nodes;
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
        if (EventJson.Of(happened) is var (kind, line))
        {
            Write(kind, line);
        }
    }

    public void On(RoundReport report) => Write("round", JsonSerializer.SerializeToNode(ReportedRound.Of(report))!.AsObject());

    /// <summary>What happens to the server's TLS certificate.</summary>
    public void On(CertificateNews news)
    {
        var (kind, line) = news switch
        {
            CertificateNews.Renewed m => ("certificateRenewed", new JsonObject { ["notAfter"] = m.NotAfter.UtcDateTime }),
            CertificateNews.Unusable m => ("certificateUnusable", new JsonObject { ["reason"] = m.Reason }),
            CertificateNews.Expiring m => ("certificateExpires", new JsonObject { ["notAfter"] = m.NotAfter.UtcDateTime }),
            _ => throw new ArgumentOutOfRangeException(nameof(news)),
        };
        Write(kind, line);
    }

    public void Write(string kind, JsonObject line)
    {
        line.Insert(0, "event", kind);
        lock (_gate)
        {
            output.WriteLine(line.ToJsonString());
            output.Flush();
        }
    }
}
