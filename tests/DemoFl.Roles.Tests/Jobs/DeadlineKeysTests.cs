namespace DemoFl.Jobs.Tests;

public sealed class DeadlineKeysTests
{
    [Theory]
    [InlineData("rounds: 1", 6)]
    [InlineData("key-deadline: 1m", 6)]
    [InlineData("upload-deadline: 120s", null)]
    [InlineData("close-deadline: 30s", null)]
    [InlineData("deadline-cap: 0s", null)]
    [InlineData("upload-deadline: 10m\ndeadline-cap: 2h", 2)]
    public void Parse_Job_HasACapUnlessItNamesOnlyFixedDeadlines(string job, int? hours)
    {
        var values = JobFile.Parse(job, []);
        var stored = JobFile.Read(null, [.. values.Texts.Select(text => $"{text.Key}={text.Value}")]);

        Assert.Equal(hours, (int?)RoundRules.Of(values, 1).DeadlineCap?.TotalHours);
        Assert.Equal(values.DeadlineCap, stored.DeadlineCap);
    }

    [Fact]
    public void Read_SettingsThatAnEarlierReleaseStored_KeepFixedDeadlines()
    {
        var stored = JobFile.Read(null, []).Texts.Where(text => text.Key != "deadline-cap");

        Assert.Null(JobFile.Read(null, [.. stored.Select(text => $"{text.Key}={text.Value}")]).DeadlineCap);
    }

    [Fact]
    public void Parse_CapBelowTheUploadDeadline_LowersItsDefaultOrIsRefused()
    {
        Assert.Equal(TimeSpan.FromSeconds(5), JobFile.Parse("deadline-cap: 5s", []).UploadDeadline);
        Assert.Throws<SettingsException>(() => JobFile.Parse("deadline-cap: 5s\nupload-deadline: 6s", []));
    }
}
