namespace DemoFl.Cli.Tests.Errors;

/// <summary>A message does not grow with the input that it complains about.</summary>
public sealed class LongInputTests : FolderTests
{
    [Theory]
    [InlineData("run --set task=survival --set times=LONG", "at most 100 times")]
    [InlineData("run --set rounds=LONG", "allowed: 1 to")]
    [InlineData("run --set LONG=1", "key")]
    [InlineData("run --set model=LONG", "model")]
    [InlineData("run --LONG", "--help")]
    [InlineData("data describe TABLE --target LONG", "there are x, y")]
    public async Task Invoke_AnOverlongValue_IsQuotedInPart(string line, string words)
    {
        string text = string.Join(',', Enumerable.Range(1, 20_000));
        string table = Folder.Write("t.csv", "x,y\n1,2\n");
        var arguments = line.Split(' ').Select(word => word == "TABLE" ? table : word.Replace("LONG", text, StringComparison.Ordinal));

        var (exitCode, _, error) = await Demofl.RunAsync([.. arguments]);

        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.Contains(words, error, StringComparison.Ordinal);
        Assert.InRange(error.Length, 1, 2_000);
    }
}
