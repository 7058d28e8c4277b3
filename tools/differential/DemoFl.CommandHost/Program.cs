using DemoFl.CommandHost;

// Runs demofl commands in one process, so that tests pay for the runtime's start and its compilation only once.
// It listens on the Unix socket that is its argument, until its standard input ends.
var serving = CommandServer.ServeAsync(args[0]);
if (!serving.IsFaulted)
{
    Console.WriteLine("listening");
}

// Throws if the server has failed.
await await Task.WhenAny(serving, Task.Run(Console.In.ReadToEnd));
