using System.CommandLine;
using DemoFl.Jobs;
using DemoFl.Tables;

namespace DemoFl.Cli.Tests;

/// <summary>Plain paths and <c>~</c>, on the command line and in jobs.</summary>
public sealed class PathTests
{
    private static readonly string Home = Environment.GetFolderPath(
        Environment.SpecialFolder.UserProfile,
        Environment.SpecialFolderOption.DoNotVerify
    );

    [Theory]
    [InlineData("patients.csv")]
    [InlineData("generated.csv")]
    [InlineData("mnist/train.csv,label=a:b")]
    [InlineData(@"C:\data\patients.xlsx")]
    [InlineData("export 10:30.csv")]
    [InlineData("~/patients.csv")]
    public void Job_PlainPath_IsStoredWithThePrefix(string path)
    {
        var plain = JobFile.Read(null, [$"data={path}"]);
        Assert.Equal($"csv:{path}", plain.Texts["data"]);
        Assert.Equal(JobFile.Read(null, [$"data=csv:{path}"]).Texts, plain.Texts);
    }

    [Theory]
    [InlineData("generated")]
    [InlineData("generated:train=5")]
    [InlineData("mnist:~/mnist")]
    public void Job_OtherDataset_IsStoredAsWritten(string spec) => Assert.Equal(spec, JobFile.Read(null, [$"data={spec}"]).Texts["data"]);

    [Theory]
    [InlineData("~/x,label=a")]
    [InlineData("csv:~/x")]
    [InlineData("mnist:~/x")]
    [InlineData("cifar10:~/x")]
    public void Dataset_Tilde_IsTheHomeFolder(string spec) => Assert.Equal($"{Home}/x", Datasets.PlaceOf(spec));

    [Fact]
    public void Mapping_Tilde_IsTheHomeFolder() => Assert.Equal($"{Home}/m.json", OwnTable.Of("t.csv,mapping=~/m.json").Mapping);

    [Fact]
    public void Job_Tilde_IsExpandedForReadingAndStoredAsWritten()
    {
        var job = JobFile.Parse("schema: ~/s.json\nstart: ~/m.safetensors\nstrategy: unix:~/s.sock\n", []);
        Assert.Equal(($"{Home}/s.json", $"{Home}/m.safetensors", $"unix:{Home}/s.sock"), (job.Schema, job.Start, $"{job.Strategy}"));
        Assert.Equal(("~/s.json", "unix:~/s.sock"), (job.Texts["schema"], job.Texts["strategy"]));
    }

    [Theory]
    [InlineData("data example hospitals --out ~/x")]
    [InlineData("data example hospitals --out=~/x")]
    public void Option_Tilde_IsTheHomeFolder(string line)
    {
        ParseResult parsed = CommandLine.Parse(line.Split(' '));
        Assert.Equal($"{Home}/x", parsed.GetValue<string>("--out"));
    }

    [Theory]
    [InlineData("~$patients.xlsx")]
    [InlineData("data/~/x")]
    public void Expand_TildeInAName_IsKept(string path) => Assert.Equal(path, HomePath.Expand(path));
}
