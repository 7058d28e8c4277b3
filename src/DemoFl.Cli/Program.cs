using DemoFl.Cli;
using DemoFl.Cli.Output;
using DemoFl.JobCode;

RedirectedOutput.UseUtf8();
EmbeddedLibrary.Offer();
CommandContext.Current = new CommandContext { OwnsProcess = true };
if (args is [SlurmRelay.Word or SlurmAgent.Word, var path])
{
    return await (args[0] == SlurmRelay.Word ? SlurmRelay.RunAsync(path) : SlurmAgent.RunAsync(path));
}

using var hangup = new Hangup();
using var reading = new ReadingMonitor();
return await CommandLine.InvokeAsync(args);
