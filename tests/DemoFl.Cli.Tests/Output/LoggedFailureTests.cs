using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Runs;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace DemoFl.Cli.Tests.Output;

/// <summary>An exception in a log line, and its way to the user of a local run.</summary>
public sealed class LoggedFailureTests
{
    [Fact]
    public void Line_OfOurException_HasItsMessageWithoutItsType() =>
        Assert.EndsWith("] Upload failed The disk is full.", LineOf(new CliException("The disk is full.")), StringComparison.Ordinal);

    [Fact]
    public void LocalRun_CallsThatFailAtTheServer_ShowsTheFirstCause()
    {
        List<string> said = [];
        var details = new FailureDetails(line => said.Add(EventWords.Of(line)));

        details.OnServerLog(LineOf(new IOException("The disk is full.")));
        details.OnServerLog(LineOf(new IOException("It still is.")));

        Assert.Equal(["WARNING: the server's log says: Upload failed IOException: The disk is full."], said);
    }

    private static string LineOf(Exception failure)
    {
        using var line = new StringWriter();
        var filter = Options.Create(new LoggerFilterOptions { MinLevel = LogLevel.Warning });
        var entry = new LogEntry<string>(LogLevel.Error, "server", Relay.Log.ServiceFailedId, "Upload failed", failure, (text, _) => text);
        new LineFormatter(filter).Write(entry, null, line);
        return line.ToString().TrimEnd();
    }
}
