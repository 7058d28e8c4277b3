using System.Buffers.Binary;
using System.Net.Sockets;

namespace DemoFl.JobCode;

/// <summary>Carries messages over TCP, each after its length. Disposal closes the socket.</summary>
internal sealed class SocketLink : IMessageLink, IDisposable
{
    /// <summary>Twice the largest part of a file.</summary>
    private const int MaxBytes = 16 << 20;
    private const int KeepAliveSeconds = 10;
    private const int KeepAliveTries = 6;

    private readonly NetworkStream _stream;

    public SocketLink(Socket socket)
    {
        socket.NoDelay = true;

        // A machine that fails closes no connection.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveTries);
        _stream = new NetworkStream(socket, ownsSocket: true);
    }

    public void Write(byte[] message)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, message.Length);
        _stream.Write(length);
        _stream.Write(message);
    }

    public byte[] Read()
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        _stream.ReadExactly(length);
        uint count = BinaryPrimitives.ReadUInt32LittleEndian(length);
        var message = count <= MaxBytes ? new byte[count] : throw new IOException("A message between the node and its pod is too long.");
        _stream.ReadExactly(message);
        return message;
    }

    public void Dispose() => _stream.Dispose();
}
