using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using DemoFl.Cli;

namespace DemoFl.CommandHost;

/// <summary>
/// One command on one connection. The client sends its arguments as a line of JSON, and ends its input by closing its side. Each line of
/// the reply is a JSON pair: 1 or 2 with a line of standard output or error, and at last 0 with the exit code.
/// </summary>
internal sealed class HostedCommand(Stream connection, Task input)
{
    private static readonly AsyncLocal<HostedCommand?> Current = new();

    /// <summary>Commands share their option objects, so one is parsed at a time.</summary>
    private static readonly Lock Parsing = new();

    private readonly Task _input = input;
    private readonly StringBuilder[] _lines = [new(), new(), new()];

    public static void RedirectConsole()
    {
        Console.SetIn(new Input());
        Console.SetOut(new Output(1));
        Console.SetError(new Output(2));
    }

    public static async Task RunAsync(Socket socket)
    {
        await using var connection = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(connection);
        string[] arguments = JsonSerializer.Deserialize<string[]>(await reader.ReadLineAsync() ?? "[]")!;
        var command = Current.Value = new HostedCommand(connection, reader.ReadToEndAsync());
        Task<int> running;
        lock (Parsing)
        {
            running = CommandLine.InvokeAsync(arguments);
        }

        try
        {
            command.Send(0, $"{await running}");
        }
        catch (Exception e)
        {
            command.Send(2, $"Unhandled exception. {e}");
            command.Send(0, "134");
        }
    }

    private void Write(int stream, char value)
    {
        if (value != '\n')
        {
            _lines[stream].Append(value);
            return;
        }

        Send(stream, _lines[stream].ToString());
        _lines[stream].Clear();
    }

    private void Send(int stream, string line)
    {
        try
        {
            lock (_lines)
            {
                connection.Write([.. JsonSerializer.SerializeToUtf8Bytes<object[]>([stream, line]), (byte)'\n']);
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The client has left.
        }
    }

    private sealed class Input : TextReader
    {
        public override int Read()
        {
            Current.Value?._input.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
            return -1;
        }
    }

    private sealed class Output(int stream) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => Current.Value?.Write(stream, value);
    }
}
