namespace DemoFl.Ledger.Tests;

public sealed class ZigZagVarintsTests
{
    /// <summary>Values of every encoded length from 1 to 10 bytes, enough to span several buffers.</summary>
    private static readonly long[] Numbers =
    [
        long.MinValue,
        long.MaxValue,
        0,
        -1,
        1,
        .. Enumerable.Range(0, 64).SelectMany(i => (long[])[1L << i, -(1L << i), (1L << i) - 1]),
        .. Enumerable.Range(0, 100_000).Select(i => (long)i * i * i),
    ];

    [Fact]
    public void Write_Numbers_IsWhatTheRuntimeWrites()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        ZigZagVarints.Write(Numbers, writer);
        Assert.Equal(ByRuntime(), stream.ToArray());
    }

    [Fact]
    public void Read_Numbers_StopsBehindTheLast()
    {
        using var stream = new MemoryStream([1, 2, .. ByRuntime(), 9]);
        stream.Position = 2;
        long[] read = new long[Numbers.Length];
        ZigZagVarints.Read(stream, read);
        Assert.Equal(Numbers, read);
        Assert.Equal(9, stream.ReadByte());
    }

    /// <summary>Long inputs take the SIMD path.</summary>
    [Theory]
    [InlineData(9)]
    [InlineData(200)]
    public void Read_MoreThan64BitsAmongMany_IsRefused(int more)
    {
        byte[] bytes = [.. new byte[100], .. Enumerable.Repeat((byte)0x80, more), 2, .. new byte[500]];
        Assert.Throws<FormatException>(() => ZigZagVarints.Read(new MemoryStream(bytes), new long[400]));
    }

    [Fact]
    public void Read_TruncatedLongInput_IsRefused() =>
        Assert.Throws<EndOfStreamException>(() => ZigZagVarints.Read(new MemoryStream(new byte[399]), new long[400]));

    [Theory]
    [InlineData(new byte[] { 1, 0x80 })]
    [InlineData(new byte[] { 1 })]
    public void Read_Truncated_IsRefused(byte[] bytes) =>
        Assert.Throws<EndOfStreamException>(() => ZigZagVarints.Read(new MemoryStream(bytes), new long[2]));

    [Theory]
    [InlineData(2)]
    [InlineData(0x80)]
    public void Read_MoreThan64Bits_IsRefused(byte last)
    {
        byte[] bytes = [.. Enumerable.Repeat((byte)0x80, 9), last, 0];
        Assert.Throws<FormatException>(() => ZigZagVarints.Read(new MemoryStream(bytes), new long[1]));
    }

    private static byte[] ByRuntime()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        foreach (long number in Numbers)
        {
            writer.Write7BitEncodedInt64((number << 1) ^ (number >> 63));
        }

        return stream.ToArray();
    }
}
