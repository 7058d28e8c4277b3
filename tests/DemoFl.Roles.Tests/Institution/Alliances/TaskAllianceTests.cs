namespace DemoFl.Institution.Tests.Alliances;

/// <summary>A task's state is in the replicated log, so the task survives its coordinator.</summary>
[Long]
public sealed class TaskAllianceTests
{
    private const int Rounds = 12;

    [Fact]
    public async Task OwnTask_CoordinatorLosesItsDisk_AllEndWithTheSameState()
    {
        var job = Job.Of("totals", new RunningTotal(Rounds), new SubjectState("0"u8.ToArray()), 1, Alliance.Rules(Rounds));
        await using var alliance = await Alliance.StartAsync(3, _ => job, _ => StubTrainer.Moving((_, _) => 0, 1));
        await alliance.Members[0].AgreesOnAsync(1);
        int coordinator = alliance.CoordinatorOf(0, 1, 2);

        await alliance.Members[coordinator].StopAsync();
        alliance.Members[coordinator].LoseDisk();
        await alliance.StartAsync(coordinator);
        await alliance.CompleteAsync();

        string expected = "0" + string.Concat(Enumerable.Repeat("+6", Rounds));
        Assert.All(alliance.Members, m => Assert.Equal(expected, File.ReadAllText(m.Institution.NewestCheckpoint!)));
        Assert.NotEqual(coordinator, alliance.CoordinatorOf(0, 1, 2));
    }

    [Fact]
    public async Task GroupMedian_CoordinatorRestarts_KeepsItsStepsAndIgnoresThePoisonedGroup()
    {
        var rules = Alliance.Rules(rounds: 4) with { Groups = 3, KMin = 1 };
        var job = Rules.JobOf(rules) with
        {
            Start = new float[Rules.Model.Layout.Length],
            Rule = training => new GroupedTraining(training, rules, TimeSpan.FromMinutes(1)),
        };
        float[] steps = [0.01f, 0.02f, -0.2f];
        await using var alliance = await Alliance.StartAsync(3, _ => job, i => StubTrainer.Moving((_, _) => steps[i], 10));
        await alliance.Members[0].AgreesOnAsync(4);
        int coordinator = alliance.CoordinatorOf(0, 1, 2);

        await alliance.Members[coordinator].StopAsync();
        await alliance.StartAsync(coordinator);
        await alliance.CompleteAsync();

        Assert.All(alliance.Members, m => Assert.Equal(0.04, m.Model()[0], 1e-3));
    }
}
