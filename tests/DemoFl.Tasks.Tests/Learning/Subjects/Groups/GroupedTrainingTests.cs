using DemoFl.Protocol;

namespace DemoFl.Learning.Tests.Subjects.Groups;

/// <summary>The sums that grouped training reveals, and its robustness to poisoned updates.</summary>
public sealed class GroupedTrainingTests
{
    private readonly GroupsPlay _play = new();

    /// <summary>Two Byzantine parties poison at most two of five groups.</summary>
    [Fact]
    public void Run_TwoByzantineParties_FollowsTheHonestUpdates()
    {
        _play.Update = party => party == _play.Parties[0] || party == _play.Parties[7] ? [-1, 1] : [0.5f, -0.25f];
        Assert.Equal((true, "4 rounds committed"), _play.Finish() is var end ? (end.Succeeded, end.Reason) : default);
        Assert.Equal(2, _play.Model[0], 0.000_1);
        Assert.Equal(-1, _play.Model[1], 0.000_1);
        Assert.Equal(1 + (4 * GroupsPlay.Groups), _play.Orders.Count);
    }

    /// <summary>Partly overlapping sums would allow differencing, so the groups must survive coordinator restarts.</summary>
    [Fact]
    public void Run_RestartedInAndAfterAStep_OpensSumsOfTheSameGroupsAlone()
    {
        for (int round = 0; round < 14; round++)
        {
            Assert.Null(_play.Next());
            if (round is 2 or 7)
            {
                _play.Restart();
            }
        }

        string[] groups = [.. _play.Summed.Select(parties => string.Join(' ', parties.Select(p => p.Value))).Distinct()];
        Assert.Equal(GroupsPlay.Groups, groups.Length);
        Assert.Equal(_play.Parties.Length, groups.SelectMany(g => g.Split(' ')).Distinct().Count());
        Assert.All(_play.Summed, parties => Assert.Equal(GroupsPlay.PerGroup, parties.Length));
    }

    /// <summary>The step completes even if the lost group is the last one.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public void Run_APartyIsAwayForGood_ContinuesWithoutItsGroup(int summedBefore)
    {
        Enumerable.Range(0, 1 + summedBefore).ToList().ForEach(_ => Assert.Null(_play.Next()));
        var before = _play.Summed.ToArray();
        var lost = _play.Parties.First(party =>
            summedBefore == GroupsPlay.Groups ? before[^1].Contains(party) : !before.Any(group => group.Contains(party))
        );
        _play.Away.Add(lost);
        Assert.True(_play.Finish().Succeeded);

        var told = (CoordinatorEvent.GroupsLost)Assert.Single(_play.Notices);
        Assert.Equal((4, GroupsPlay.PerGroup), (told.Left, told.Parties.Length));
        Assert.Contains(lost, told.Parties);
        Assert.DoesNotContain(_play.Summed.Skip(summedBefore), group => group.Any(told.Parties.Contains));
        Assert.Equal(2, _play.Model[0], 0.000_1);
    }

    /// <summary>The median of two groups is just their mean.</summary>
    [Fact]
    public void Run_FewerThanThreeGroupsAreWhole_EndsWithWhatItHas()
    {
        Enumerable.Range(0, 1 + GroupsPlay.Groups).ToList().ForEach(_ => Assert.Null(_play.Next()));
        foreach (var group in _play.Summed.Take(3).ToArray())
        {
            _play.Away.Add(group[0]);
        }

        var end = _play.Finish();
        Assert.True(end.Succeeded);
        Assert.StartsWith(
            "fewer than 3 groups have all of their parties; training stopped after 1 rounds",
            end.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(0.5, _play.Model[0], 0.000_1);
    }

    [Theory]
    [InlineData("groups")]
    [InlineData("{}")]
    [InlineData("""{"members":[],"steps":-1}""")]
    public void Read_SomethingElse_IsNoGroups(string text) =>
        Assert.Contains(
            "group assignment is invalid",
            Assert.Throws<InvalidDataException>(() => TrainingGroups.Read(System.Text.Encoding.UTF8.GetBytes(text))).Message,
            StringComparison.Ordinal
        );

    /// <summary>After the roll call, parties enforce the groups.</summary>
    [Fact]
    public void Objection_AnotherPartyInAGroup_IsRefusedByAll()
    {
        Enumerable.Range(0, 3).ToList().ForEach(_ => Assert.Null(_play.Next()));
        var rollCall = _play.Orders[0];
        var first = (RoundSpec)_play.Orders[1];
        var second = (RoundSpec)_play.Orders[2];
        var watch = _play.Watches[0];
        Assert.Null(watch.Objection(first with { Participants = first.Participants[..2] }));

        watch = new TrainingWatch();
        Assert.Null(new RollCall(watch).Objection(rollCall));
        Assert.Null(watch.Objection(first));
        Assert.Null(watch.Objection(second));
        Assert.Null(watch.Objection(first));
        Assert.Contains(
            "does not match the assigned groups",
            watch.Objection(first with { Participants = first.Participants[..2], KMin = 2 }),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "does not match the assigned groups",
            watch.Objection(second with { Participants = [.. second.Participants[..2], first.Participants[0]] }),
            StringComparison.Ordinal
        );
        Assert.Contains("allows dropouts", watch.Objection(first with { KMin = 2 }), StringComparison.Ordinal);
        Assert.Contains("already assigned to groups", new RollCall(watch).Objection(rollCall), StringComparison.Ordinal);
    }
}
