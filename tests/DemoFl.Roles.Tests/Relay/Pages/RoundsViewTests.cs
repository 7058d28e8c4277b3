using DemoFl.Relay.Pages;

namespace DemoFl.Relay.Tests.Pages;

public sealed class RoundsViewTests
{
    private static readonly RoundTotals Totals = new(1, 0, 0.5, 1, 1);

    [Fact]
    public void Round_ThatCommits_HasItsStagesAndItsParties()
    {
        var watched = Watched.InRound();
        (watched.Now, RoundStage[] stages) = (2, [RoundStage.Intersecting, RoundStage.Agreeing, RoundStage.Closing]);
        foreach (var stage in stages)
        {
            watched.Reach(stage, 3);
            watched.Now++;
        }

        watched.Happens(new CoordinatorEvent.Committed(new Round(1), 4, 3, Totals, TimeSpan.FromSeconds(5)));
        var round = Assert.Single(watched.Rounds);
        Assert.Equal(["Uploading 0", "Intersecting 2", "Agreeing 3", "Closing 4", "Ended 5"], Watched.StagesOf(round));
        Assert.Equal(("committed", 4, 3), (round.State, round.Selected, round.Intersection));
    }

    [Fact]
    public void Round_ThatLosesALeaderWhileUploading_GoesBackToThat()
    {
        var watched = Watched.Reorganising();
        watched.Now = 4;
        watched.Happens(new CoordinatorEvent.Replaced(new Round(1), new Term(2), new Slot(1), Some.Node(2), TimeSpan.FromSeconds(1)));
        var round = Assert.Single(watched.Rounds);
        Assert.Equal(["Uploading 0", "Reorganising 3", "Uploading 4"], Watched.StagesOf(round));
        Assert.Equal(new ReplacementRow(1, Some.Node(2).ToString(), 1), Assert.Single(round.Replacements));
    }

    [Fact]
    public void Round_ThatLosesALeaderLater_HasItsPartiesReseal()
    {
        var watched = Watched.InRound();
        watched.Now = 2;
        watched.Reach(RoundStage.Intersecting);
        watched.Now = 3;
        watched.Happens(new CoordinatorEvent.Reorganising(new Round(1), new Term(2), new Slot(1)));
        watched.Now = 4;
        watched.Happens(new CoordinatorEvent.Replaced(new Round(1), new Term(2), new Slot(1), Some.Node(2), TimeSpan.FromSeconds(1)));
        watched.Reach(RoundStage.Resealing);
        watched.Look(new RoundStanding(4, 1, null));
        var round = Assert.Single(watched.Rounds);
        Assert.Equal(["Uploading 0", "Intersecting 2", "Reorganising 3", "Resealing 4"], Watched.StagesOf(round));
        Assert.Equal(1, round.Resealed);
    }

    [Fact]
    public void Round_ThatIsAborted_SaysWhy()
    {
        var watched = Watched.InRound();
        watched.Happens(new CoordinatorEvent.Aborted(new Round(1), "too few"));
        Assert.Equal(("aborted", "too few"), (watched.Rounds[0].State, watched.Rounds[0].Reason));
    }

    [Fact]
    public void Parties_AreLate_AtTwiceTheTimeOfTheFirstHalf()
    {
        var watched = Watched.InRound();
        watched.Look(new RoundStanding(1, 0, null));
        Assert.Null(watched.Rounds[0].LateAfter);
        watched.Now = 9;
        watched.Look(new RoundStanding(3, 0, TimeSpan.FromSeconds(7)));
        Assert.Equal((3, 14_000), (watched.Rounds[0].In, watched.Rounds[0].LateAfter));
    }

    [Fact]
    public void Report_WithoutAHeldOutSet_LeavesOutWhatIsNotKnown()
    {
        var watched = Watched.InRound();
        watched.Happens(new CoordinatorEvent.Committed(new Round(1), 4, 4, Totals, TimeSpan.FromSeconds(5)));
        watched.View.On(new RoundReport(new Round(1), 4, 4, 2, 5, double.NaN, double.NaN, 0.5, 0.75, 0, new TrafficCount(1, 2, 3, 4, 5, 6, 7)));
        var round = watched.Rounds[0];
        Assert.Equal((null, null, 0.5, 0.75, 10, 18), (round.Loss, round.Accuracy, round.TrainingLoss, round.TrainingAccuracy, round.Up, round.Down));
    }

    [Fact]
    public void Rounds_MoreThanAreKept_DropTheOldest()
    {
        var watched = Watched.InRound();
        for (ulong round = 2; round <= RoundsView.MaxRounds + 1; round++)
        {
            watched.Happens(new CoordinatorEvent.RoundStarted(Some.Spec(round: round)));
        }

        Assert.Equal((RoundsView.MaxRounds, 2u), (watched.Rounds.Count, watched.Rounds[0].Number));
    }
}
