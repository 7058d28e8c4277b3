using System.Collections.Concurrent;
using System.Net.Sockets;

namespace DemoFl.JobCode;

/// <summary>One end of the node's connections to a trainer's socket, carried as frames. Thread-safe.</summary>
/// <param name="channel">Leads to the other end.</param>
/// <param name="beforeSending">Called before any of a socket's bytes leave.</param>
/// <param name="failed">Receives a failure of the channel or of that call.</param>
internal sealed class SocketTunnel(SealedChannel channel, Action beforeSending, Action<Exception> failed)
{
    private const int BufferBytes = 4 << 20;

    private readonly ConcurrentDictionary<int, Socket> _sockets = new();

    /// <summary>Stands in for the trainer, at a path that appears once it listens.</summary>
    public void Listen(string path)
    {
        var listener = NewSocket();
        string fresh = Path.Combine(Path.GetDirectoryName(path)!, "new.sock");
        listener.Bind(new UnixDomainSocketEndPoint(fresh));
        listener.Listen();
        File.Move(fresh, path);
        InBackground(() =>
        {
            for (int number = 1; ; number++)
            {
                _sockets[number] = listener.Accept();
                channel.Send(new Frame(FrameKind.Connect, number));
                Pump(number);
            }
        });
    }

    /// <summary>Connects to the trainer on the node's behalf.</summary>
    public void Connect(int number, string path)
    {
        _sockets[number] = NewSocket();
        Try(() => _sockets[number].Connect(new UnixDomainSocketEndPoint(path)));
        Pump(number);
    }

    /// <summary>Applies the other end's bytes or its disconnection.</summary>
    public void Apply(Frame frame)
    {
        if (!_sockets.TryGetValue(frame.Number, out var socket))
        {
            return;
        }

        if (frame.Kind == FrameKind.Transfer)
        {
            Try(() => socket.Send(frame.Data));
        }
        else
        {
            Try(() => socket.Shutdown(SocketShutdown.Both));
        }
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private static void Try(Action use)
    {
        try
        {
            use();
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket's pump finds it closed too, and tells the other end.
        }
    }

    private void Pump(int number) =>
        InBackground(() =>
        {
            using var socket = _sockets[number];
            var buffer = new byte[BufferBytes];
            while (Read(socket, buffer) is > 0 and var count)
            {
                beforeSending();
                channel.Send(new Frame(FrameKind.Transfer, number) { Data = buffer[..count] });
            }

            _sockets.TryRemove(number, out _);
            channel.Send(new Frame(FrameKind.Disconnect, number));
        });

    /// <summary>Takes all that has arrived, so that a model needs few files. Returns 0 at the end.</summary>
    private static int Read(Socket socket, byte[] buffer)
    {
        int count = 0;
        Try(() =>
        {
            count = socket.Receive(buffer);
            while (count > 0 && count < buffer.Length && socket.Available > 0)
            {
                count += socket.Receive(buffer.AsSpan(count));
            }
        });
        return count;
    }

    private void InBackground(Action work) => BlockingWork.Start(work, failed);
}
