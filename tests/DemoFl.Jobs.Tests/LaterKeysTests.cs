using DemoFl.Coordinator.Compatibility;

namespace DemoFl.Jobs.Tests;

public class LaterKeysTests
{
    private static readonly string[] NewInRelease4 =
        "propensity max-weight times ph-test fitted score score-type outcome folds questions lr-schedule l2-penalty deadline-cap".Split(
            ' '
        );

    [Fact]
    public void WithoutUnused_DefaultJob_HasOnlyTheKeysOfRelease4()
    {
        var job = JobFile.Read(null, []);

        var keys = LaterKeys.WithoutUnused(job.Texts).Keys;

        Assert.Empty(keys.Except(ReleasedKeys.TextsOf(job).Keys).Except(NewInRelease4));
    }

    [Fact]
    public void WithoutUnused_KeyInUse_KeepsIt() =>
        Assert.Equal("wait", LaterKeys.WithoutUnused(JobFile.Read(null, ["on-party-lost=wait"]).Texts)["on-party-lost"]);
}
