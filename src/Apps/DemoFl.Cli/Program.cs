using DemoFl.Cli;
using DemoFl.Cli.Output;
using DemoFl.JobCode;

RedirectedOutput.UseUtf8();
EmbeddedLibrary.Offer();
CommandContext.Current = new CommandContext { OwnsProcess = true };
switch (args)
{
    case [RemoteRelay.Word, var launch]:
        return await RemoteRelay.RunAsync(launch);
    case [SlurmAgent.Word, var folder]:
        return await SlurmAgent.RunAsync(folder);
    case [PodAgent.CopyWord, var copy]:
        return PodAgent.CopyProgram(copy);
    case [PodAgent.Word, var relay]:
        return await PodAgent.RunAsync(relay);
}

using var hangup = new Hangup();
using var reading = new ReadingMonitor();
return await CommandLine.InvokeAsync(args);

/// <summary>Keeps ASP.NET Core from generating a public class of this name.</summary>
internal sealed partial class Program;
