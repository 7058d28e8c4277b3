using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace DemoFl.Cli.Tests.Output;

/// <summary>An exception in a log line.</summary>
public sealed class LoggedFailureTests
{
    [Fact]
    public void Line_OfOurException_HasItsMessageWithoutItsType() =>
        Assert.EndsWith("] Upload failed The disk is full.", LineOf(new CliException("The disk is full.")), StringComparison.Ordinal);

    private static string LineOf(Exception failure)
    {
        var filter = Options.Create(new LoggerFilterOptions { MinLevel = LogLevel.Warning });
        var entry = new LogEntry<string>(LogLevel.Error, "server", 10, "Upload failed", failure, (text, _) => text);
        return new LineFormatter(filter).Format(entry);
    }
}
