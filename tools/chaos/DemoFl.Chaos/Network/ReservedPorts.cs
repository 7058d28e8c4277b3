using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace DemoFl.Tests;

/// <summary>
/// Ports of this machine for institutions, which know each other's addresses before any of them listens. Nobody else is given one while this lives: it is bound here and
/// nobody listens on it, which on Linux lets whoever names the port listen there.
/// </summary>
internal sealed class ReservedPorts : IDisposable
{
    private static readonly ConcurrentBag<ReservedPorts> Kept = [];

    private readonly Socket[] _sockets;

    public ReservedPorts(int count)
    {
        _sockets = [.. Enumerable.Range(0, count).Select(_ => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))];
        Array.ForEach(_sockets, s => s.Bind(new IPEndPoint(IPAddress.Loopback, 0)));
    }

    public int this[int index] => ((IPEndPoint)_sockets[index].LocalEndPoint!).Port;

    /// <summary>One for a server that is started again where it was: nobody takes it in between, as long as this process lives. On other systems 0, for any that is free.</summary>
    public static int ForRestarts()
    {
        if (!OperatingSystem.IsLinux())
        {
            return 0;
        }

        var one = new ReservedPorts(1);
        Kept.Add(one);
        return one[0];
    }

    public bool Contains(int port) => Array.Exists(_sockets, s => ((IPEndPoint)s.LocalEndPoint!).Port == port);

    public void Dispose() => Array.ForEach(_sockets, s => s.Dispose());
}
