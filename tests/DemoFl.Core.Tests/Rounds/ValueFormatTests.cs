using DemoFl.Rounds.Functions;

namespace DemoFl.Rounds.Tests;

public sealed class ValueFormatTests
{
    private static readonly MapValue Everything = new()
    {
        ["nothing"] = null,
        ["text"] = new TextValue("Größe"),
        ["list"] = new ListValue([ArrayValue.Of(1.5), ArrayValue.Vector(new[] { true, false })]),
        ["matrix"] = new ArrayValue(new long[] { 1, 2, 3, 4, 5, 6 }, [2, 3], [ArrayValue.Vector(new[] { "a", null }), null]),
        ["table"] = new TableValue(
            2,
            [
                new ValueColumn("arm", ColumnKind.Category) { Numbers = [1, double.NaN], Levels = ["control", "drug"] },
                new ValueColumn("note", ColumnKind.Text) { Texts = ["x", null] },
            ]
        ),
    };

    [Fact]
    public void Write_ALabelledVector_HasTheDocumentedBytes()
    {
        var vector = new ArrayValue(new[] { 1.0 }, [1], [ArrayValue.Vector(new[] { "a" })]);

        string expected =
            "04000000"
            + "01000000"
            + "01000000"
            + "01000000" // an array of floats, of rank 1 and length 1
            + "04000000"
            + "04000000"
            + "01000000"
            + "01000000"
            + "00000000"
            + "0100000061" // its labels
            + "000000000000F03F";
        Assert.Equal(expected, Convert.ToHexString(ValueFormat.ToBytes([vector])));
    }

    [Fact]
    public void Read_EveryKindOfValue_IsWrittenAlikeAgain()
    {
        byte[] bytes = ValueFormat.ToBytes([Everything]);

        var read = Assert.IsType<MapValue>(Read(bytes));

        Assert.Equal("Größe", read.Text("text"));
        Assert.Equal(bytes, ValueFormat.ToBytes([read]));
    }

    [Fact]
    public void Read_CutAtAnyLength_IsRefused()
    {
        byte[] bytes = ValueFormat.ToBytes([Everything]);

        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Throws<InvalidDataException>(() => Read(bytes[..length])));
    }

    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(50_000_000)]
    [InlineData(-2)]
    public void Read_AnyIntegerReplaced_AllocatesLittleAndThrowsNothingElse(int replacement)
    {
        byte[] bytes = ValueFormat.ToBytes([Everything]);
        long before = GC.GetAllocatedBytesForCurrentThread();

        for (int at = 0; at <= bytes.Length - sizeof(int); at++)
        {
            byte[] changed = [.. bytes];
            BitConverter.TryWriteBytes(changed.AsSpan(at), replacement);
            Assert.True(Record.Exception(() => Read(changed)) is null or InvalidDataException);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
    }

    [Fact]
    public void Read_NestedListsThatEachClaimTheWholeFile_AllocatesLessThanIt()
    {
        byte[] bytes = new byte[8 << 20];
        for (int depth = 0; depth < 30; depth++)
        {
            BitConverter.TryWriteBytes(bytes.AsSpan(8 * depth), (int)ValueFormat.Tag.List);
            BitConverter.TryWriteBytes(bytes.AsSpan((8 * depth) + 4), 2_000_000);
        }

        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Throws<InvalidDataException>(() => Read(bytes));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, bytes.Length);
    }

    [Fact]
    public void Read_DeepNesting_IsRefused()
    {
        var nested = Enumerable.Range(0, 40).Aggregate<int, CallValue?>(null, (inner, _) => new ListValue([inner]));

        Assert.Contains("nested", Assert.Throws<InvalidDataException>(() => Read(ValueFormat.ToBytes([nested]))).Message);
    }

    private static CallValue? Read(byte[] bytes) => new ValueReader(new MemoryStream(bytes), bytes.Length).Read();
}
