using DemoFl.V1;

namespace DemoFl.Cli.Tests.Output;

/// <summary>Text output of <c>demofl status</c>.</summary>
public sealed class StatusTextTests
{
    private static readonly ServerStanding First = new()
    {
        Name = "s1",
        Coordinates = true,
        Words = "coordinates",
    };
    private static readonly ServerStanding Second = new()
    {
        Name = "s2",
        Self = true,
        Words = "up to date",
    };

    [Fact]
    public void TextOf_AServerThatFollows_LeavesOutWhatItCannotKnow()
    {
        var status = new FederationStatus
        {
            Phase = "Following",
            Round = 6,
            RoundsCommitted = 5,
            RoundsWanted = 20,
            Term = 2,
            Accuracy = 0.5,
            Loss = 1,
            Servers = { First, Second },
            Advice = "Start s3\u001b again.",
        };
        Assert.Equal(
            """
            phase     Following
            round     5 of 20 committed, round number 6
            term      2
            accuracy  50.00 %, loss 1.000
            sites     listed by the coordinator, s1; add its address to --server
            servers   s1: coordinates
                      s2: up to date
            advice    Start s3� again.
            """,
            StatusCommand.TextOf(status)
        );
    }

    [Theory]
    [InlineData("InRound", "10 of 200 rounds")]
    [InlineData("Finished", "10 rounds")]
    [InlineData("Idle", "10 rounds")]
    public void TextOf_AFitBelowItsLimit_ShowsTheLimitOnlyWhileItRuns(string phase, string rounds)
    {
        var status = new FederationStatus
        {
            Phase = phase,
            RoundsCommitted = 12,
            RoundsWanted = 202,
            Progress = new()
            {
                Done = 10,
                Total = 200,
                Unit = "round",
            },
        };

        Assert.Contains($"round     {rounds} committed,", StatusCommand.TextOf(status), StringComparison.Ordinal);
    }

    [Fact]
    public void TextOf_AServerThatIsAlone_IsAsItWas() =>
        Assert.Equal(
            """
            phase     InRound
            round     5 of 20 committed, round number 6
            term      2
            leaders   a, b
            nodes     4 present, 3 with keys
            accuracy  not evaluated yet
            """,
            StatusCommand.TextOf(
                new FederationStatus
                {
                    Phase = "InRound",
                    Round = 6,
                    RoundsCommitted = 5,
                    RoundsWanted = 20,
                    Term = 2,
                    Leaders = { "a", "b" },
                    NodesPresent = 4,
                    NodesKeyed = 3,
                    Accuracy = double.NaN,
                }
            )
        );

    [Fact]
    public void TextOf_AnIdleServer_CountsTheConnectedNodes()
    {
        OnlineNode[] nodes = [new() { Name = "a" }, new() { Name = "b" }, new() { Name = "c", Left = true }];
        var status = new FederationStatus { Phase = "Idle", Nodes = { nodes } };

        Assert.Contains("nodes     2 online", StatusCommand.TextOf(status).Split('\n'));
    }

    [Fact]
    public void TextOf_ARemovedMember_IsNotCalledOffline()
    {
        MemberStatus[] members = [new() { Name = "north" }, new() { Name = "south", Removed = true }];

        string text = StatusCommand.TextOf(new FederationStatus { Phase = "Idle", Members = { members } });

        Assert.Contains("north: offline;", text, StringComparison.Ordinal);
        Assert.Contains("south: removed;", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("status --server http://127.0.0.1:1,http://127.0.0.1:2")]
    [InlineData("status --server http://127.0.0.1:1 --server http://127.0.0.1:2")]
    [InlineData("status")]
    public void Server_SeveralAddresses_AreTaken(string line) => Assert.Empty(CommandLine.Parse(line.Split(' ')).Errors);
}
