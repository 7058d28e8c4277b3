namespace DemoFl.Jobs.Tests;

[Slow]
public sealed class PrivateTrainerJobTests
{
    [Theory]
    [InlineData("record", 2, 200, 0.05)]
    [InlineData("owner", 0.05, 20, 1)]
    public void Read_EachUnit_HasItsOwnDefaults(string unit, double rate, int rounds, double sampleRate)
    {
        var job = Read($"unit={unit}");
        Assert.Equal((rate, rounds, sampleRate), (job.LearningRate, job.Rounds, PrivateJob.NoiseOf(job, findsMiddles: false).SampleRate));
        Assert.Equal(job.Identity, JobFile.Read(null, [.. job.Texts.Select(setting => $"{setting.Key}={setting.Value}")]).Identity);
    }

    [Fact]
    public void NoiseOf_PerRecord_IsCalibratedForReplacingARow() =>
        Assert.InRange(PrivateJob.NoiseOf(Read("rounds=400"), findsMiddles: false).Deviation / (double)ClippedSum.Steps, 1.6, 1.64);

    [Theory]
    [InlineData("epochs=2", "owner", "record")]
    [InlineData("sample-rate=0.1", "record", "owner")]
    public void Read_KeyOfTheOtherUnit_IsRefused(string setting, string applies, string other)
    {
        Read(setting, $"unit={applies}", "server-optimizer=adam");
        var refusal = Assert.Throws<SettingsException>(() => Read(setting, $"unit={other}"));
        Assert.StartsWith($"{setting.Split('=')[0]} is set, but", refusal.Message, StringComparison.Ordinal);
    }

    private static JobValues Read(params string[] settings) =>
        JobFile.Read(null, ["model=external", "start=m.safetensors", "evaluate=false", "epsilon=5.6", .. settings]);
}
