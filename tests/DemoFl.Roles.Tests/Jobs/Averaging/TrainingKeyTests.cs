namespace DemoFl.Jobs.Tests;

public sealed class TrainingKeyTests
{
    [Theory]
    [InlineData("ring: 64", true)]
    [InlineData("clip: 0.5", false)]
    [InlineData("max-samples: 1000", false)]
    [InlineData("compress: 8", false)]
    [InlineData("ring: 16", false)]
    [InlineData("rule: group-median:3", false)]
    public void Parse_Averaging_FollowsWhatWasSetAndSurvivesListingAllKeys(string text, bool isExact)
    {
        var job = JobFile.Parse(text, []);

        Assert.Equal((isExact, isExact), (job.IsExact, Again(job).IsExact));
        Assert.DoesNotContain("averaging", job.Identity, StringComparison.Ordinal);
    }

    [Fact]
    public void Parse_ConfigAndMetrics_KeepTheirTypesAndSurviveListingAllKeys()
    {
        var job = JobFile.Parse("metrics: [dice, f1]\nconfig:\n  z: [1, 1.0, 1e-3, '1', true, ~]\n  a: {name: \"ü 😀: #\"}", []);

        Assert.Equal("""{"a":{"name":"\u00FC \uD83D\uDE00: #"},"z":[1,1.0,0.001,"1",true,null]}""", job.Config);
        Assert.Equal(job.Config, Again(job).Config);
        Assert.Equal(["dice", "f1"], Again(job).Metrics);
    }

    [Theory]
    [InlineData("averaging: exact\nclip: 2", "clip is set, which needs clipped averaging")]
    [InlineData("best-by: dice", "not among the job's metrics")]
    [InlineData("metrics: dice, dice", "different names")]
    [InlineData("metrics: dice\nrule: group-median:3", "a robust rule does not protect")]
    [InlineData("patience: 3\nepsilon: 1", "patience")]
    [InlineData("config: 3", "a map")]
    [InlineData("config: &a {b: *a}", "too deeply nested")]
    public void Parse_Contradiction_IsRefused(string text, string words) =>
        Assert.Contains(words, Assert.Throws<SettingsException>(() => JobFile.Parse(text, [])).Message, StringComparison.Ordinal);

    private static JobValues Again(JobValues job) => JobFile.Read(null, [.. job.Texts.Select(t => $"{t.Key}={t.Value}")]);
}
