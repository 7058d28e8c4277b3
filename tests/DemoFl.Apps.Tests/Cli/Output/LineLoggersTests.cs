using DemoFl.Diagnostics;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Tests.Output;

public sealed class LineLoggersTests
{
    [Fact]
    public void Log_StandardErrorIsStalled_ReturnsAndWritesEveryLineByItsDisposal()
    {
        using var error = new StalledWriter();
        CommandContext.Current = new CommandContext { Error = error };
        using (var logging = LoggerFactory.Create(ConsoleLog.At(LogLevel.Warning)))
        {
            logging.CreateLogger("node").LogWarning("first");
            logging.CreateLogger("node").LogWarning("second");

            Assert.Empty(error.ToString());
            error.Resumed.SetResult();
        }

        Assert.Matches(@"warn: node\[0\] first\r?\n.*warn: node\[0\] second\r?\n$", error.ToString());
    }

    private sealed class StalledWriter : StringWriter
    {
        public TaskCompletionSource Resumed { get; } = new();

        public override void WriteLine(string? value)
        {
            Resumed.Task.Wait(Timeouts.Hang);
            base.WriteLine(value);
        }
    }
}
