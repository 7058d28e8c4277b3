using System.Net;
using System.Net.Sockets;

namespace DemoFl.Tests;

/// <summary>Occupies a loopback port until disposed.</summary>
internal sealed class TakenPort : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public TakenPort()
    {
        _listener.Start();
        Number = ((IPEndPoint)_listener.LocalEndpoint).Port;
    }

    public int Number { get; }

    public void Dispose() => _listener.Dispose();
}
