using System.Net;
using System.Net.Sockets;

namespace DemoFl.JobCode;

/// <summary>
/// Finds the caller that has the secret. The pods of this node's other jobs can reach the port too, so each address has a greeting of its
/// own, which its next connection replaces. A caller can thus delay only itself.
/// </summary>
internal sealed class PodGreeter(TcpListener listener, byte[] secret)
{
    private readonly TaskCompletionSource<SealedChannel> _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, Socket> _callers = [];

    /// <summary>Accepts callers until the listener stops.</summary>
    public Task<SealedChannel> GreetAsync()
    {
        BlockingWork.Start(Accept, failure => _greeted.TrySetException(failure));
        return _greeted.Task;
    }

    private void Accept()
    {
        while (true)
        {
            var socket = listener.AcceptSocket();
            var address = ((IPEndPoint)socket.RemoteEndPoint!).Address;
            using var scope = _gate.EnterScope();
            if (_greeted.Task.IsCompleted)
            {
                socket.Dispose();
                return;
            }

            _callers.GetValueOrDefault(address)?.Dispose();
            _callers[address] = socket;
            BlockingWork.Start(() => Greet(socket), _ => socket.Dispose());
        }
    }

    private void Greet(Socket socket)
    {
        var channel = new SealedChannel(new SocketLink(socket), secret, isRelay: true);
        channel.Receive();
        using var scope = _gate.EnterScope();
        _greeted.SetResult(channel);
        foreach (var other in _callers.Values.Where(caller => caller != socket))
        {
            other.Dispose();
        }
    }
}
