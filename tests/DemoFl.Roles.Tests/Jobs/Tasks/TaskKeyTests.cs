namespace DemoFl.Jobs.Tests;

public sealed class TaskKeyTests
{
    [Fact]
    public void Parse_TaskTrees_IsTheJobOfModelTrees()
    {
        var named = JobFile.Parse("task: trees\nschema: s.json", []);
        var inferred = JobFile.Parse("model: trees\nschema: s.json", []);
        Assert.Equal(inferred.Texts, named.Texts);
        Assert.IsType<TreesTask>(inferred.Task);
        Assert.DoesNotContain("task", named.Identity, StringComparison.Ordinal);
    }

    [Fact]
    public void Parse_Query_HasTheIdentityThatRelease2GaveItsCommand()
    {
        var query = JobFile.Parse("task: regression\nschema: s.json\nmin-rows: 20\nparties: 4\ncolumns: [age, sex]", []);
        Assert.Equal("age,sex", query.TextOf("columns"));
        Assert.Equal(JobFile.Read(null, ["parties=4", "k-min=4", "evaluate=false"]).Identity, query.Identity);
        Assert.Equal(query.Texts, JobFile.Read(null, [.. query.Texts.Select(t => $"{t.Key}={t.Value}")]).Texts);
    }

    [Theory]
    [InlineData("bins=5", "bins is set, but does not apply to task training.")]
    [InlineData("task=trees schema=s.json family=poisson", "family is set, but does not apply to task trees.")]
    [InlineData("task=statistics schema=s.json rounds=5", "rounds is set, but does not apply to task statistics.")]
    [InlineData("task=statistics schema=s.json max-depth=2", "max-depth is set, but does not apply to task statistics.")]
    [InlineData("task=regression schema=s.json cross=a,b", "cross is set, but does not apply to task regression.")]
    [InlineData("task=trees model=cnn", "task is trees, and model is cnn.")]
    [InlineData("task=statistics", "task is statistics, and schema is not set. Draft one with `demofl data describe`")]
    [InlineData("task=histogram column=a range=5,1", "range is 5,1.")]
    [InlineData("task=histogram column=a bins=0", "--set bins=0: bins is '0'; allowed: 1 to 500.")]
    public void Read_KeyThatDoesNotFitTheTask_IsNamed(string settings, string message) =>
        Assert.StartsWith(
            message,
            Assert.Throws<SettingsException>(() => JobFile.Read(null, settings.Split(' '))).Message,
            StringComparison.Ordinal
        );
}
