namespace DemoFl.Storage.Tests;

public sealed class LineFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    [Theory]
    [InlineData("", long.MaxValue, new string[0], "")]
    [InlineData("one\n\nthree\n", long.MaxValue, new[] { "one", "", "three" }, "")]
    [InlineData("one\ntw", long.MaxValue, new[] { "one" }, "tw")]
    [InlineData("one\ntwo\nthr", 6, new[] { "wo" }, "thr")]
    [InlineData("no line", 4, new string[0], "line")]
    public void Read_AnyFile_TellsWholeLinesFromTheRest(string content, long lastBytes, string[] lines, string rest)
    {
        File.WriteAllText(_path, content);
        using var writer = new FileStream(_path, FileMode.Append, FileAccess.Write, FileShare.Read);

        var read = LineFile.Read(_path, lastBytes);

        Assert.Equal(lines, read.Lines.Select(Text));
        Assert.Equal(rest, Text(read.Rest));
    }

    public void Dispose() => File.Delete(_path);

    private static string Text(ReadOnlyMemory<byte> bytes) => System.Text.Encoding.ASCII.GetString(bytes.Span);
}
