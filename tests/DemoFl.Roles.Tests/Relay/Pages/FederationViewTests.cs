using DemoFl.Diagnostics;
using DemoFl.Relay.Pages;

namespace DemoFl.Relay.Tests.Pages;

public sealed class FederationViewTests
{
    [Fact]
    public void Since_AChange_HasOnlyWhatChangedAfterIt()
    {
        var watched = Watched.InRound();
        watched.Look(new RoundStanding(0, 0, null));
        long seen = watched.View.LastChange;
        watched.Standings[2] = watched.Standings[2] with { Part = NodePart.In };
        watched.Look(new RoundStanding(1, 0, null));
        var (nodes, rounds, log) = watched.View.Since(seen);
        Assert.Equal(("n-2", 1, 0), (Assert.Single(nodes).Name, Assert.Single(rounds).In, log.Count));
        seen = watched.View.LastChange;
        watched.Look(new RoundStanding(1, 0, null));
        (nodes, rounds, log) = watched.View.Since(seen);
        Assert.Equal(0, nodes.Count + rounds.Count + log.Count);
    }

    [Fact]
    public void Log_OfARepeatedDiagnostic_ShowsItOnceWithItsCode()
    {
        var watched = new Watched();
        watched.Happens(new CoordinatorEvent.Warning(TrainingCodes.RoundOverdue.Of("ada", "round 2 waits")));
        watched.Happens(new CoordinatorEvent.Warning(TrainingCodes.RoundOverdue.Of("ada", "round 3 waits")));
        Assert.EndsWith("Warning: round 2 waits. [round-overdue]", Assert.Single(watched.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Log_OfAPartyThatLeaves_SaysSo()
    {
        var watched = Watched.InRound();
        watched.Depart(3);
        Assert.EndsWith($"n-3 ({Some.Node(3)}) left", watched.Lines.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void Waiting_UntilAnElectionBegins_SaysForWhom()
    {
        var watched = new Watched();
        watched.Happens(new CoordinatorEvent.WaitingForNodes(3, 10));
        Assert.Equal(new WaitFacts("nodes", 3, 10), watched.View.Waiting);
        watched.Happens(new CoordinatorEvent.ElectionStarted(new Term(1)));
        Assert.Null(watched.View.Waiting);
    }

    [Fact]
    public void Log_OfALostLeader_TellsTheStoryWithNames()
    {
        var watched = Watched.Reorganising();
        string id = Some.Node(1).ToString();
        Assert.Equal(
            [
                $"term 1: leaders n-0 ({Some.Node(0)}), n-1 ({id}) elected in 1.00 s", $"leader n-1 ({id}) of slot 1 is lost: its connection ended",
                "round 1 waits while slot 1 is refilled",
            ],
            watched.Lines);
    }

    [Fact]
    public void Log_OfRoundsThatCommitInARow_HasOneLineForThem()
    {
        var watched = new Watched();
        for (ulong round = 1; round <= 4; round++)
        {
            if (round == 4)
            {
                watched.Happens(new CoordinatorEvent.Aborted(new Round(4), "too few"));
            }

            watched.Happens(new CoordinatorEvent.Committed(new Round(round), 4, 3, new RoundTotals(1, 0, 0.5, 1, 1), TimeSpan.FromSeconds(2)));
        }

        Assert.Equal(
            [
                "rounds 1 to 3 are committed, the last by 3 of 4 parties in 2.00 s", "round 4 aborted: too few",
                "round 4 is committed, by 3 of 4 parties in 2.00 s",
            ],
            watched.Lines);
    }

    [Fact]
    public void Log_OfMoreLinesThanAreKept_DropsTheOldest()
    {
        var watched = Watched.InRound();
        for (int i = 0; i < 2 * FederationView.MaxLines; i++)
        {
            watched.Happens(new CoordinatorEvent.Aborted(new Round(1), $"reason {i}"));
        }

        Assert.Equal(FederationView.MaxLines, watched.Lines.Count());
        Assert.EndsWith($"reason {(2 * FederationView.MaxLines) - 1}", watched.Lines.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void Holding_AsTheOperatorWants()
    {
        var watched = Watched.InRound();
        watched.Hears(new CoordinatorInput.HoldRequested(true));
        Assert.True(watched.View.Holding);
        watched.Hears(new CoordinatorInput.HoldRequested(false));
        Assert.False(watched.View.Holding);
    }
}
