using System.Collections.Immutable;
using System.Runtime.InteropServices;
using DemoFl.Learning.Direct;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests.Subjects.Groups;

/// <summary>The sums that grouped training reveals, and its robustness to poisoned updates.</summary>
public sealed class GroupedTrainingTests
{
    private const int Groups = 5;
    private const int PerGroup = 3;

    private static readonly EncodingRules Encoding = new(32, 1, 10, Lanes.LossFractionBits, 1, 1);
    private static readonly CoordinatorRules JobRules = new(
        new RunId(1),
        3,
        ElectionMode.First,
        default,
        default,
        Groups * PerGroup,
        1,
        PerGroup,
        Layout.Masked,
        Encoding,
        new TrainingPlan("external", 2, 1, 32, 0.05, 0, 0, 1),
        TimeSpan.FromSeconds(1),
        TimeSpan.FromSeconds(1),
        Rounds: 4
    )
    {
        Groups = Groups,
    };

    private static readonly NodeId[] Parties = [.. Enumerable.Range(0, Groups * PerGroup).Select(DirectParties.IdOf)];

    private readonly SpareVectors _spares = new();
    private readonly DirectFederation _federation = new(new GroupedTraining(new TrainingRun(JobRules), JobRules, TimeSpan.FromMinutes(30)))
    {
        Rules = JobRules,
        State = new TrainingState(new byte[2 * sizeof(float)], 0, new ClipState(1, 0), null, null),
    };

    public GroupedTrainingTests()
    {
        for (int site = 0; site < Parties.Length; site++)
        {
            Join(site, [0.5f, -0.25f]);
        }
    }

    private float[] Model => MemoryMarshal.Cast<byte, float>(_federation.State.Content.Span).ToArray();

    private List<RoundOrder> Orders => _federation.Rounds.ConvertAll(round => round.Order);

    /// <summary>The parties of all rounds that trained.</summary>
    private IEnumerable<ImmutableArray<NodeId>> Summed => Orders.OfType<RoundSpec>().Select(order => order.Participants);

    /// <summary>Two Byzantine parties poison at most two of five groups.</summary>
    [Fact]
    public async Task Run_TwoByzantineParties_FollowsTheHonestUpdates()
    {
        Join(0, [-1, 1]);
        Join(7, [-1, 1]);
        var end = await _federation.ContinueAsync();
        Assert.Equal((true, "4 rounds committed"), (end.Succeeded, end.Reason));
        Assert.Equal(2, Model[0], 0.000_1);
        Assert.Equal(-1, Model[1], 0.000_1);
        Assert.Equal(1 + (4 * Groups), Orders.Count);
    }

    /// <summary>Partly overlapping sums would allow differencing, so the groups must survive coordinator restarts.</summary>
    [Fact]
    public async Task Run_RestartedInAndAfterAStep_OpensSumsOfTheSameGroupsAlone()
    {
        for (int round = 0; round < 14; round++)
        {
            await PlayAsync(1);
            if (round is 2 or 7)
            {
                RestartCoordinator();
            }
        }

        string[] groups = [.. Summed.Select(parties => string.Join(' ', parties.Select(p => p.Value))).Distinct()];
        Assert.Equal(Groups, groups.Length);
        Assert.Equal(Parties.Length, groups.SelectMany(g => g.Split(' ')).Distinct().Count());
        Assert.All(Summed, parties => Assert.Equal(PerGroup, parties.Length));
    }

    /// <summary>The step completes even if the lost group is the last one.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public async Task Run_APartyIsAwayForGood_ContinuesWithoutItsGroup(int summedBefore)
    {
        await PlayAsync(1 + summedBefore);
        var before = Summed.ToArray();
        var lost = Parties.First(party =>
            summedBefore == Groups ? before[^1].Contains(party) : !before.Any(group => group.Contains(party))
        );
        _federation.Sites.Leave(DirectParties.IndexOf(lost));
        Assert.True((await _federation.ContinueAsync()).Succeeded);

        var told = (CoordinatorEvent.GroupsLost)
            Assert.Single(_federation.Rounds.Select(round => round.Step.Notice).OfType<CoordinatorEvent>());
        Assert.Equal((4, PerGroup), (told.Left, told.Parties.Length));
        Assert.Contains(lost, told.Parties);
        Assert.DoesNotContain(Summed.Skip(summedBefore), group => group.Any(told.Parties.Contains));
        Assert.Equal(2, Model[0], 0.000_1);
    }

    /// <summary>The median of two groups is just their mean.</summary>
    [Fact]
    public async Task Run_FewerThanThreeGroupsAreWhole_EndsWithWhatItHas()
    {
        await PlayAsync(1 + Groups);
        foreach (var group in Summed.Take(3).ToArray())
        {
            _federation.Sites.Leave(DirectParties.IndexOf(group[0]));
        }

        var end = await _federation.ContinueAsync();
        Assert.True(end.Succeeded);
        Assert.StartsWith(
            "fewer than 3 groups have all of their parties; training stopped after 1 rounds",
            end.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(0.5, Model[0], 0.000_1);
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
    public async Task Objection_AnotherPartyInAGroup_IsRefusedByAll()
    {
        await PlayAsync(3);
        var rollCall = Orders[0];
        var first = (RoundSpec)Orders[1];
        var second = (RoundSpec)Orders[2];
        var watch = new TrainingWatch();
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

    private async Task PlayAsync(int rounds)
    {
        int before = _federation.Rounds.Count;
        await _federation.ContinueAsync(rounds);
        Assert.Equal(before + rounds, _federation.Rounds.Count);
    }

    private void RestartCoordinator()
    {
        var kept = (TrainingState)_federation.State;
        _federation.State = new TrainingState(kept.Content, kept.CommittedRounds, kept.Clip, kept.Moments, kept.Judged)
        {
            Beside = kept.Beside,
        };
    }

    /// <summary>Adds a party that sends this update in every round.</summary>
    private void Join(int site, float[] update) =>
        _federation.Sites.Join(site, new StubParty((order, _, _) => Task.FromResult(AnswerOf(order, update))));

    private PartyAnswer AnswerOf(RoundOrder order, float[] update)
    {
        Assert.Equal(order.Participants.Length, order.KMin);
        if (order is not RoundSpec round)
        {
            return new ExactAnswer([1]);
        }

        var trained = new LocalUpdate
        {
            Before = Model,
            OwnsBefore = false,
            After = [.. Model.Zip(update, (weight, change) => weight + change)],
            Tensors = [],
            Result = new TrainingResult(10, 1, 5, 10),
            HasValidationData = false,
        };
        return new TrainedUpdate(round, trained, _spares, new ErrorFeedback());
    }
}
