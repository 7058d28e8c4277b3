using System.Buffers.Binary;

namespace DemoFl.Node.Tests.Owner;

/// <summary>
/// A wire between one node and a server that keeps every byte the node sends, and reads the gRPC messages out of it (HTTP/2, RFC 9113, in
/// plaintext): an account of what left that asks nothing of the node.
/// </summary>
internal sealed class RecordingWire(Uri server) : LocalWire(server)
{
    private const int PrefaceBytes = 24;
    private const int FrameHeaderBytes = 9;
    private const int MessageHeaderBytes = 5;

    private readonly Lock _gate = new();
    private readonly List<MemoryStream> _sent = [];

    /// <summary>Every gRPC message that the node has sent so far.</summary>
    public IReadOnlyList<byte[]> Messages()
    {
        lock (_gate)
        {
            return [.. _sent.SelectMany(s => StreamsOf(s.ToArray())).SelectMany(MessagesOf)];
        }
    }

    protected override Action<ReadOnlyMemory<byte>> Follow(bool isToServer)
    {
        if (!isToServer)
        {
            return base.Follow(isToServer);
        }

        var sent = new MemoryStream();
        lock (_gate)
        {
            _sent.Add(sent);
        }

        return bytes =>
        {
            lock (_gate)
            {
                sent.Write(bytes.Span);
            }
        };
    }

    /// <summary>The DATA of each HTTP/2 stream of a connection.</summary>
    private static IEnumerable<byte[]> StreamsOf(byte[] connection)
    {
        var streams = new SortedDictionary<uint, MemoryStream>();
        for (int at = PrefaceBytes; at + FrameHeaderBytes <= connection.Length;)
        {
            int length = (connection[at] << 16) | (connection[at + 1] << 8) | connection[at + 2];
            bool isData = connection[at + 3] == 0;
            Assert.False(isData && (connection[at + 4] & 8) != 0, "A padded frame: this reader knows none.");
            uint stream = BinaryPrimitives.ReadUInt32BigEndian(connection.AsSpan(at + 5));
            at += FrameHeaderBytes;
            if (isData)
            {
                if (!streams.TryGetValue(stream, out var data))
                {
                    streams[stream] = data = new MemoryStream();
                }

                data.Write(connection, at, Math.Min(length, connection.Length - at));
            }

            at += length;
        }

        return streams.Values.Select(s => s.ToArray());
    }

    private static List<byte[]> MessagesOf(byte[] stream)
    {
        var messages = new List<byte[]>();
        for (int at = 0; at + MessageHeaderBytes <= stream.Length;)
        {
            int length = BinaryPrimitives.ReadInt32BigEndian(stream.AsSpan(at + 1));
            messages.Add(stream.AsSpan(at + MessageHeaderBytes, length).ToArray());
            at += MessageHeaderBytes + length;
        }

        return messages;
    }
}
