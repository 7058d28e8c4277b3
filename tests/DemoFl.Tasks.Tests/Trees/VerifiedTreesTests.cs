using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees.Tests;

/// <summary>Coopetitive parties verify the server's state, keep a disclosure log, and can keep the model to themselves.</summary>
[Slow]
public sealed class VerifiedTreesTests : FolderTests
{
    private static readonly TreeSettings Few = new()
    {
        Rounds = 2,
        Depth = 2,
        Bins = 8,
        HeldOut = 0,
    };
    private static readonly string[] Lines = Patients.Lines(Patients.Sick, 300);

    [Fact]
    public async Task Answer_ToAStateThatThreePartiesDidNotSign_IsRefused()
    {
        var (play, begin) = Start(Few);
        var state = await play.RunAsync(begin, rounds: 3);
        var edges = EntryOf(state, 2);
        var level = EntryOf(state, 3);
        var forged = level with { Values = [level.Values[0] + 1, 0, 0] };
        var head = forged.HashAfter(VerifiedView.Of(default, Replace(state, 3, []).Content, play.Nodes[0], null).Head);
        SubjectState SignedBy(params IPartyNode[] nodes) =>
            Replace(state, 3, (forged with { Signatures = [.. nodes.SelectMany(node => node.Sign(head))] }).ToLine());
        SubjectState[] forgeries =
        [
            Replace(state, 3, forged.ToLine()),
            Replace(state, 2, (edges with { Values = [edges.Values[0], edges.Values[1] - 1, .. edges.Values[2..]] }).ToLine()),
            Replace(state, 0, JointProgress.Begin(Patients.Sick, Few with { LearningRate = 50 })),
            SignedBy(play.Nodes[0], play.Nodes[1]),
            SignedBy(play.Nodes[0], play.Nodes[1], play.Nodes[1]),
            SignedBy(play.Nodes[0], play.Nodes[1], new LeadingOwners.FakeNode(9)),
        ];
        foreach (var forgery in forgeries)
        {
            await AssertRefusedAsync("leaders signed", play.SumAsync(forgery));
        }

        await play.SumAsync(SignedBy([.. play.Nodes]));
        await play.With(Lines).SumAsync(state);
        play.Run = new RunId(1);
        await AssertRefusedAsync("leaders signed", play.SumAsync(state));
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public async Task Leaf_AtTheRoot_IsRevealedOnlyWithEnoughRows(int rows, bool isRevealed)
    {
        var (play, begin) = Start(Few);
        var model = LeadingOwners.ModelOf(await play.With(Enumerable.Repeat("50,1,a,no,yes", rows)).RunAsync(begin));
        Assert.Equal(isRevealed, Assert.Single(model.Trees[0]).Value != 0);
    }

    [Fact]
    public async Task Leaf_ThatShrankAfterItsSplit_IsNotRevealed()
    {
        var (play, begin) = Start(Few with { Rounds = 1 });
        var young = Enumerable.Repeat("20,1,a,no,no", 30);
        var old = Enumerable.Repeat("80,1,a,no,yes", 30);
        var state = await play.With([.. young, .. old]).RunAsync(begin, rounds: 4);
        var tree = LeadingOwners.ModelOf(await play.With([.. young, .. old.Take(1)]).RunAsync(state)).Trees[0];
        Assert.Equal((-1, 0), (Math.Sign(tree[1].Value), Math.Sign(tree[2].Value)));
    }

    [Theory]
    [InlineData(8, 6)]
    [InlineData(256, 10)]
    public async Task BinEdges_OfAnyNumber_LeaveMinRowsInEveryBin(int bins, int fewest)
    {
        var (play, begin) = Start(Few with { Bins = bins });
        var edges = VerifiedTreeRun.TreesOf(await play.RunAsync(begin, rounds: 2)).Trees!.Cuts;
        Assert.Equal(float.MinValue, edges[0][0]);
        edges = [.. edges.Select(column => column.Skip(1).ToArray())];
        for (int column = 0; column < 2; column++)
        {
            var cells = Lines.Select(line => line.Split(',')[column]).Where(cell => cell != "");
            var counts = cells.CountBy(cell => edges[column].Count(edge => edge <= (float)JsonNode.Parse(cell)!)).ToArray();
            Assert.InRange(edges[column].Length, fewest, bins - 2);
            Assert.Equal(edges[column].Length + 1, counts.Count(bin => bin.Value >= Few.MinRows));
        }

        Assert.Equal(1, Assert.Single(edges[3]));
    }

    [Fact]
    public async Task Run_AgainWithOnePatientMore_IsRefusedInItsFirstRound()
    {
        var run = new VerifiedTreeRun(1, isSealed: false);
        var play = new LeadingOwners(Folder, Patients.Sick, run, source => new VerifiedTreeParty(source));
        var begin = run.Begin(Patients.Sick, Few);

        // A roll call reveals nothing, so it binds nobody.
        await play.With(Lines[..^1]).RunAsync(begin, rounds: 1);
        await play.With(Lines).RunAsync(begin, rounds: 2);
        await AssertRefusedAsync("fewer than 10", play.With([.. Lines, "50,1,b,yes,yes"]).SumAsync(begin));
    }

    [Fact]
    public async Task Run_Sealed_GivesTheSameModelToThePartiesAlone()
    {
        var (open, openBegin) = Start(Few);
        var known = await open.RunAsync(openBegin);
        var (play, begin) = Start(Few, isSealed: true);
        var state = await play.RunAsync(begin, rounds: 6);
        Assert.All(play.Nodes, node => Assert.Single(node.Model!.Trees));
        state = await play.With(Lines).RunAsync(new SubjectState(state.Content));

        byte[] expected = TreeOwners.Bytes(LeadingOwners.ModelOf(known));
        Assert.All(play.Nodes, node => Assert.Equal(expected, TreeOwners.Bytes(node.Model!)));
        Assert.Contains(
            "encrypted",
            Assert.Throws<InvalidDataException>(() => LeadingOwners.ModelOf(state)).Message,
            StringComparison.Ordinal
        );

        // Plain results are small integers, and a key that was stored without its pads would repeat.
        long[] stored = [.. Enumerable.Range(2, 6).SelectMany(line => EntryOf(state, line).Values)];
        Assert.Equal(stored.Length, stored.Distinct().Count(value => value is > 1 << 20 or < -1 << 20));
        var context = EntryOf(state, 1).HashAfter(VerifiedView.Of(default, begin.Content, play.Nodes[0], null).Head);
        long[] DecryptAs(IPartyNode node) => new ModelKey(node, context, stored[..ModelKey.Words]).Decrypt(EntryOf(state, 3).Values);
        Assert.Equal(EntryOf(known, 2).Values, DecryptAs(play.Nodes[0]));
        Assert.ThrowsAny<CryptographicException>(() => DecryptAs(new LeadingOwners.FakeNode(9)));
        await AssertRefusedAsync("whether the server gets the model", play.SumAsync(openBegin));
    }

    private static VerifiedTreeParty Party(Func<OwnerTableSource> source) => new(source, least: 10, keepsBook: false);

    private static async Task AssertRefusedAsync(string reason, Task answer) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<NoAnswerException>(() => answer)).Message, StringComparison.Ordinal);

    private static string[] LinesOf(SubjectState state) => Encoding.UTF8.GetString(state.Content.Span).TrimEnd().Split('\n');

    private static SignedResult EntryOf(SubjectState state, int line) => SignedResult.FromJson(JsonNode.Parse(LinesOf(state)[line])!);

    private static SubjectState Replace(SubjectState state, int line, byte[] other) =>
        new(LinesOf(state).SelectMany((text, i) => i == line ? other : Encoding.UTF8.GetBytes(text + "\n")).ToArray());

    private (LeadingOwners Play, SubjectState Begin) Start(TreeSettings settings, bool isSealed = false)
    {
        var run = new VerifiedTreeRun(settings.Rounds, isSealed);
        return (new LeadingOwners(Folder, Patients.Sick, run, Party).With(Lines), run.Begin(Patients.Sick, settings));
    }
}
