using System.Net.Sockets;
using System.Text.Json;
using DemoFl.Diagnostics;

namespace DemoFl.CommandHost;

/// <summary>
/// Runs one command for each connection to a Unix socket. The client sends a <see cref="Request"/> as a line of JSON, and interrupts the
/// command by closing its side. Each line of the reply is a JSON pair: 1 or 2 with a line of standard output or error, and at last 0 with
/// the exit code.
/// </summary>
internal static class CommandServer
{
    /// <summary>Listens before it returns, and then serves for as long as the process runs.</summary>
    public static async Task ServeAsync(string address)
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(address));
        listener.Listen();
        while (true)
        {
            var connection = await listener.AcceptAsync().ConfigureAwait(false);
            _ = Task.Run(() => AnswerAsync(connection));
        }
    }

    private static async Task AnswerAsync(Socket socket)
    {
        await using var connection = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(connection);
        var request = JsonSerializer.Deserialize<Request>(await reader.ReadLineAsync() ?? "", JsonSerializerOptions.Web)!;
        CommandContext.Current = new CommandContext { OwnFolder = request.Folder, OwnVariables = request.Variables };
        var command = new HostedCommand(request.Arguments, line => Send(connection, 1, line), line => Send(connection, 2, line));
        using (command)
        {
            await Task.WhenAny(command.Exit, reader.ReadToEndAsync());
        }

        Send(connection, 0, $"{await command.Exit}");
    }

    private static void Send(Stream connection, int stream, string line)
    {
        try
        {
            lock (connection)
            {
                connection.Write([.. JsonSerializer.SerializeToUtf8Bytes<object[]>([stream, line]), (byte)'\n']);
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The client has left.
        }
    }

    private sealed record Request(string[] Arguments, string Folder, Dictionary<string, string> Variables);
}
