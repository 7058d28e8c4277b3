using DemoFl.Protocol;

namespace DemoFl.Institution.Tests.Alliances;

[Long]
public sealed class AllianceTests
{
    /// <summary>The whole path: a coordinator, leaders by votes, rounds, the same model everywhere.</summary>
    [Fact]
    public async Task Run_OfFiveInstitutions_GivesEachTheSameModelOfEveryRound()
    {
        await using var alliance = await Alliance.StartAsync(5, Alliance.Rules(rounds: 3));
        await alliance.CompleteAsync();

        var first = alliance.Members[0].Checkpoints();
        Assert.Equal(3, first.Count);
        Assert.All(alliance.Members, m => Assert.Equal(first, m.Checkpoints()));
    }

    [Fact]
    public async Task Coordinator_ThatDiesInARound_IsReplacedAndTheRunGoesOn()
    {
        await using var alliance = await Alliance.StartAsync(5, Alliance.Rules(rounds: 4));
        await alliance.Members[0].AgreesOnAsync(1);
        int coordinator = alliance.CoordinatorOf(0, 1, 2, 3, 4);
        await alliance.Members[coordinator].StopAsync();

        int[] left = [.. Enumerable.Range(0, 5).Where(m => m != coordinator)];
        await alliance.CompleteAsync(left);
        Assert.NotEqual(coordinator, alliance.CoordinatorOf(left));
        AssertEqualModels(alliance, left);
    }

    [Fact]
    public async Task Institution_ThatWasAway_CatchesUp()
    {
        await using var alliance = await Alliance.StartAsync(4, Alliance.Rules(rounds: 6));
        await alliance.Members[0].AgreesOnAsync(1);
        int away = (alliance.CoordinatorOf(0, 1, 2, 3) + 1) % 4;
        await alliance.Members[away].StopAsync();
        await alliance.Members[(away + 1) % 4].AgreesOnAsync(3);
        await alliance.StartAsync(away);

        await alliance.CompleteAsync();
        AssertEqualModels(alliance, 0, 1, 2, 3);
    }

    /// <summary>The others do not stop for it, and it is one of them again: when another goes, they are a majority with it alone.</summary>
    [Fact]
    public async Task Institution_ThatLostItsDisk_CatchesUpAndCounts()
    {
        await using var alliance = await Alliance.StartAsync(4, Alliance.Rules(rounds: 500));
        await alliance.Members[0].AgreesOnAsync(2);
        int coordinator = alliance.CoordinatorOf(0, 1, 2, 3), emptied = (coordinator + 1) % 4, another = (coordinator + 2) % 4;
        await alliance.Members[emptied].StopAsync();
        alliance.Members[emptied].LoseDisk();
        await alliance.StartAsync(emptied);
        ulong caughtUp = LastRound(alliance, coordinator) + 2;
        await alliance.Members[emptied].AgreesOnAsync(caughtUp);
        await alliance.Members[emptied].Events.WhenAsync<InstitutionEvent.Counts>(_ => alliance.Members[emptied].Events.All.OfType<InstitutionEvent.Counts>().Count() == 2);
        Assert.Equal(coordinator, alliance.CoordinatorOf(0, 1, 2, 3));

        await alliance.Members[another].StopAsync();
        await alliance.Members[emptied].AgreesOnAsync(LastRound(alliance, emptied) + 2);
    }

    /// <summary>Both sides of a cut train only if both are majorities.</summary>
    [Fact]
    public async Task Minority_CutOff_TrainsNothingAndAgreesAfterwards()
    {
        await using var alliance = await Alliance.StartAsync(5, Alliance.Rules(rounds: 8));
        await alliance.Members[0].AgreesOnAsync(1);
        int coordinator = alliance.CoordinatorOf(0, 1, 2, 3, 4);
        int[] few = [coordinator, (coordinator + 1) % 5];
        int other = (coordinator + 2) % 5;
        alliance.Streets.Stall(few);
        ulong last = LastRound(alliance, few[1]);
        await alliance.Members[other].AgreesOnAsync(last + 3);
        ulong minority = Math.Max(LastRound(alliance, few[0]), LastRound(alliance, few[1]));
        Assert.True(minority <= last + 1, $"The minority came from round {last} to {minority}.");

        alliance.Streets.Heal();
        await alliance.CompleteAsync();
        AssertEqualModels(alliance, 0, 1, 2, 3, 4);
    }

    /// <summary>Two that do not reach each other, neither of which coordinates, stay in every round.</summary>
    [Fact]
    public async Task Way_CutBetweenTwo_LeavesNobodyOut()
    {
        await using var alliance = await Alliance.StartAsync(5, Alliance.Rules(rounds: 8));
        await alliance.Members[0].AgreesOnAsync(1);
        int coordinator = alliance.CoordinatorOf(0, 1, 2, 3, 4);
        alliance.Streets.Cut((coordinator + 1) % 5, (coordinator + 2) % 5);
        await alliance.CompleteAsync();

        AssertEqualModels(alliance, 0, 1, 2, 3, 4);
        var parties = alliance.Members[coordinator].Events.All.OfType<InstitutionEvent.RoundAgreed>().Select(e => e.Result.Parties).ToArray();
        Assert.True(parties.Count(p => p == 5) >= 6, $"Parties by round: {string.Join(", ", parties)}");
    }

    /// <summary>Nobody is told of it, and what was said into it is lost: all of it goes again, by way of another.</summary>
    [Fact]
    public async Task Way_StalledInARound_CostsNobodyTheRound()
    {
        var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var alliance = await Alliance.StartAsync(5, Alliance.Rules(rounds: 4), i => new StubTrainer(async (spec, parameters, _) =>
        {
            await (spec.Round.Value == 3 ? stalled.Task : Task.CompletedTask);
            StubTrainer.Move(spec.Round, parameters.Span, (_, _) => 0.01f * (i + 1));
            return StubTrainer.Result(10);
        }));
        await alliance.Members[0].AgreesOnAsync(2);
        int coordinator = alliance.CoordinatorOf(0, 1, 2, 3, 4);
        var leaders = (await alliance.Members[0].Events.WhenAsync<InstitutionEvent.LeadersAgreed>()).Leaders;
        int leader = Enumerable.Range(0, 5).First(m => m != coordinator && leaders.Contains($"m{m}"));
        int party = Enumerable.Range(0, 5).First(m => m != coordinator && !leaders.Contains($"m{m}"));
        await alliance.Members[coordinator].Coordinated.WhenAsync<CoordinatorEvent.RoundStarted>(e => e.Spec.Round.Value == 3);
        alliance.Streets.StallOneWay(leader, party);
        alliance.Streets.StallOneWay(party, leader);
        stalled.SetResult();

        var third = await alliance.Members[coordinator].Events.WhenAsync<InstitutionEvent.RoundAgreed>(e => e.Round.Value == 3);
        Assert.Equal(5, third.Result.Parties);
        await alliance.CompleteAsync();
    }

    /// <summary>Its connections look alive for 20 s more, but it says nothing at all.</summary>
    [Fact]
    public async Task Institution_CutOffInSilence_IsNotWaitedFor()
    {
        await using var alliance = await Alliance.StartAsync(5, Alliance.Rules(rounds: 500));
        await alliance.Members[0].AgreesOnAsync(1);
        int coordinator = alliance.CoordinatorOf(0, 1, 2, 3, 4);
        var leaders = (await alliance.Members[0].Events.WhenAsync<InstitutionEvent.LeadersAgreed>()).Leaders;
        alliance.Streets.Stall(Enumerable.Range(0, 5).First(m => m != coordinator && !leaders.Contains($"m{m}")));

        var without = alliance.Members[coordinator].Events.WhenAsync<InstitutionEvent.RoundAgreed>(e => e.Result.Parties == 4);
        await without.WaitAsync(TimeSpan.FromSeconds(15), PatientClock.Shared);
    }

    [Fact]
    public async Task All_StoppedAndStartedAgain_GoOnFromWhatTheyAgreedOn()
    {
        await using var alliance = await Alliance.StartAsync(3, Alliance.Rules(rounds: 5));
        await alliance.Members[0].AgreesOnAsync(2);
        await Task.WhenAll(alliance.Members.Select(m => m.StopAsync()));
        ulong before = alliance.Members.Max(m => m.Events.All.OfType<InstitutionEvent.RoundAgreed>().Max(e => e.Round.Value));
        int events = alliance.Members[0].Events.All.Count;
        await Task.WhenAll(Enumerable.Range(0, 3).Select(alliance.StartAsync));

        await alliance.CompleteAsync();
        AssertEqualModels(alliance, 0, 1, 2);
        Assert.All(alliance.Members[0].Events.All.Skip(events).OfType<InstitutionEvent.RoundAgreed>(), e => Assert.True(e.Round.Value >= before));
        Assert.Equal(5, alliance.Members[0].Checkpoints().Count);
    }

    /// <summary>The next coordinator goes on with the optimiser's state of the last one.</summary>
    [Fact]
    public async Task Coordinator_ThatDies_LeavesTheServerOptimisersStateToTheNext()
    {
        var adam = new ServerStep(ServerMethod.Adam, 0.01, 0.9, 0.99, 0.001);
        var rules = Alliance.Rules(rounds: 4);
        await using var alliance = await Alliance.StartAsync(4, rules with { Training = rules.Training with { Server = adam } });
        await alliance.Members[0].AgreesOnAsync(2);
        int coordinator = alliance.CoordinatorOf(0, 1, 2, 3);
        await alliance.Members[coordinator].StopAsync();

        int[] left = [.. Enumerable.Range(0, 4).Where(m => m != coordinator)];
        await alliance.CompleteAsync(left);
        AssertEqualModels(alliance, left);
        Assert.All(left, m => Assert.NotNull(alliance.Members[m].Events.All.OfType<InstitutionEvent.RoundAgreed>().Last().Result.Moments));
    }

    [Fact]
    public async Task Institution_WithAnotherJob_IsToldWhatDiffers()
    {
        await using var alliance = await Alliance.StartAsync(4, Alliance.Rules(rounds: 2), jobText: i => i == 3 ? "another job" : "the job", beginsWithMajority: true);
        alliance.ExpectsErrors = true;
        await alliance.CompleteAsync(0, 1, 2);
        Assert.Contains(alliance.Log.All, l => l.Text.Contains("trains another job; there: the job; here: another job", StringComparison.Ordinal));
        Assert.Empty(alliance.Members[3].Events.All.OfType<InstitutionEvent.RoundAgreed>());
    }

    private static ulong LastRound(Alliance alliance, int member) =>
        alliance.Members[member].Events.All.OfType<InstitutionEvent.RoundAgreed>().Select(e => e.Round.Value).DefaultIfEmpty().Max();

    private static void AssertEqualModels(Alliance alliance, params int[] members)
    {
        float[] first = alliance.Members[members[0]].Model();
        Assert.All(members, m => Assert.Equal(first, alliance.Members[m].Model()));
    }
}
