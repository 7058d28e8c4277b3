using DemoFl.Coordinator.Definitions;
using DemoFl.Trees;

namespace DemoFl.Jobs.Tests;

public sealed class TenureChoiceTests : FolderTests
{
    [Theory]
    [InlineData(60, "task=histogram", "column=a")]
    [InlineData(0, "task=histogram", "column=a", "tenure=10")]
    [InlineData(0, "task=histogram", "column=a", "mode=sofl")]
    [InlineData(0, "data=generated:train=30,test=20,size=4")]
    public void Of_OnlyAQueryWithoutATenure_HasAMinimum(int seconds, params string[] settings) =>
        Assert.Equal(seconds, TenureChoice.Of(JobFactory.Make(JobFile.Read(null, settings))).MinimumTenure.TotalSeconds);

    [Slow]
    [Theory]
    [InlineData(false)]
    [InlineData(true, "tenure=10")]
    public async Task Run_TreesOfManyShortRounds_ElectOnlyWithAWrittenTenure(bool elects, params string[] settings)
    {
        string schema = Folder.Write(
            "schema.json",
            """{"target": "y", "fields": [{"name": "a", "type": "number"}, {"name": "y", "type": "number"}]}"""
        );
        string[] trees = [$"schema={schema}", "model=trees", "rounds=10", "max-depth=1", "held-out=0"];
        var values = JobFile.Read(null, [.. trees, "parties=4", "election-window=0ms", "heartbeat=30s", .. settings]);
        await using var federation = await Federation.StartAsync(JobFactory.Make(values));
        federation.JoinAll(4, (options, site) =>
        {
            string path = Folder.Write($"{site}.csv", "a,y\n" + string.Concat(Enumerable.Range(site, 60).Select(a => $"{a},{2 * a}\n")));
            var party = new TreeParty(() => Datasets.TableOf($"csv:{path}", DatasetLimits.None), keepsBook: false);
            return options with { Subjects = new Dictionary<string, IPartySubject> { [TreeRun.Subject] = party } };
        });

        await federation.CompleteAsync();

        Assert.Equal(elects, federation.Events.All.OfType<CoordinatorEvent.TenureOver>().Any());
    }
}
