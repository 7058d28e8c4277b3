using DemoFl.Cli;
using DemoFl.Cli.Output;
using DemoFl.Hosting.Processes;

RedirectedOutput.UseUtf8();
EmbeddedLibrary.Offer();
ManagedHeap.Claim();
using var reading = new ReadingMonitor();
return await CommandLine.InvokeAsync(args);
