using System.Net.Sockets;
using DemoFl.Cli;
using DemoFl.CommandHost;
using DemoFl.Hosting.Processes;

// Runs demofl commands in one process, so that a generated test pays for the runtime's start and its compilation only once.
// It listens on the Unix socket that is its argument, until its standard input ends.
using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
listener.Bind(new UnixDomainSocketEndPoint(args[0]));
listener.Listen();
Console.WriteLine("listening");

// A server collects a small heap ten times a second, which would take most of the time here.
byte[] ballast = new byte[SmallHeap.Large];
var input = Console.In;
using var reading = new ReadingMonitor();
HostedCommand.RedirectConsole();
_ = Task.Run(async () =>
{
    while (true)
    {
        var connection = await listener.AcceptAsync();
        _ = Task.Run(() => HostedCommand.RunAsync(connection));
    }
});
await input.ReadToEndAsync();
GC.KeepAlive(ballast);
