using System.Globalization;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node.Tests.Examples;
using DemoFl.Relay;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Jobs.Tests.Examples;

public sealed class StudyTests : FolderTests
{
    private static string Document => File.ReadAllText(Path.Combine(Repository.Root, "docs", "develop", "extending.md"));

    /// <summary>The job file that the document shows.</summary>
    private static string Job => Document.Split("```yaml\n")[1].Split("```")[0];

    [Fact]
    public async Task Run_JobFileOfTheDocument_TrainsWithTheHospitalsOfTheDocument()
    {
        string job = Folder.Write("study.yaml", $"{Job}heartbeat: {Timeouts.Heartbeat}\n");
        using var written = new StringWriter();
        Task<string[]>? hospitals = null;
        string model = await new Study(written).RunAsync(job, Folder.Path, server =>
            hospitals = Task.WhenAll(
                new[] { "north", "south", "west" }.Select(name =>
                    new Hospital(TextWriter.Null).TakePartAsync(
                        server,
                        name,
                        Folder["keys"],
                        JobFile.Read(job, []).Data,
                        NullLogger<Node.Node>.Instance,
                        CancellationToken.None
                    )
                )
            )
        );
        Assert.Equal(["2 rounds committed", "2 rounds committed", "2 rounds committed"], await hospitals!);
        Assert.True(File.Exists(model));
        string percent = string.Concat(written.ToString().Split("2: accuracy ")[1].TakeWhile(char.IsAsciiDigit));
        Assert.InRange(int.Parse(percent, CultureInfo.InvariantCulture), 60, 100);
    }

    [Fact]
    public async Task Run_StrategyOfTheDocument_GoesHalfAsFar()
    {
        string job = Folder.Write("study.yaml", $"{Job}heartbeat: {Timeouts.Heartbeat}\n");
        var values = JobFile.Read(job, ["rounds=1"]);
        float[] first = await TrainedAsync("usual", JobFactory.Make(values)),
            half = await TrainedAsync("half", JobFactory.Make(values) with { Strategy = new Halfway() });
        float[] start = JobFactory.Make(values).Start.ToArray();
        Assert.All(Enumerable.Range(0, start.Length), i => Assert.InRange(half[i] - ((start[i] + first[i]) / 2), -1e-3, 1e-3));
    }

    [Theory]
    [InlineData("Study.cs")]
    [InlineData("Halfway.cs")]
    public void Document_ShowsTheExampleAsItIs(string file) =>
        Assert.Contains(
            File.ReadAllText(Path.Combine(Repository.Root, "tests", "DemoFl.Jobs.Tests", "Examples", file)),
            Document,
            StringComparison.Ordinal
        );

    private async Task<float[]> TrainedAsync(string name, Relay.Job job)
    {
        using var key = IdentityKey.Create();
        var settings = new ServerSettings
        {
            Key = key,
            Trust = new FirstUseTrust(),
            Folder = Folder[name],
        };
        await using var server = await Relay.Hosting.Server.StartAsync(settings, job, new Study(TextWriter.Null), _ => { });
        await Task.WhenAll(
            new[] { "north", "south", "west" }.Select(hospital =>
                new Hospital(TextWriter.Null).TakePartAsync(
                    server.Address,
                    hospital,
                    Folder["keys"],
                    "generated:train=60,test=30",
                    NullLogger<Node.Node>.Instance,
                    CancellationToken.None
                )
            )
        );
        Assert.True((await server.Completion).Succeeded);
        return Safetensors.Read(server.NewestCheckpoint!).Values;
    }
}
