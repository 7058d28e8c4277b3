using System.Buffers.Binary;
using DemoFl.Measurements.Figures.Elections;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Measurements.Tests.Figures;

[Long]
public class ReadAlongStreamTests
{
    /// <summary>Messages come as the network cuts them: many at once, or one in many pieces.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    public async Task ReadAsync_MessagesInPieces_TellsOfEachAndPassesEveryByteOn(int piece)
    {
        Candidacy[] sent = [new() { Term = 1 }, new(), new() { Term = ulong.MaxValue }];
        byte[] bytes = [.. sent.SelectMany(Framed)];
        var told = new List<(IMessage, int)>();
        var stream = new ReadAlongStream(new MemoryStream(bytes), Candidacy.Parser, (message, length) => told.Add((message, length)));

        var passed = new List<byte>();
        byte[] buffer = new byte[piece];
        while (await stream.ReadAsync(buffer) is > 0 and var read)
        {
            passed.AddRange(buffer.AsSpan(0, read));
        }

        Assert.Equal(bytes, passed);
        Assert.Equal(sent.Select(m => ((IMessage)m, m.CalculateSize() + 5)), told);
    }

    private static byte[] Framed(IMessage message)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - 5);
        return frame;
    }
}
