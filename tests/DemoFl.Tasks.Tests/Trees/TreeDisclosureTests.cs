using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Parties refuse requests that would allow a differencing attack on a party or on a few rows.</summary>
public sealed class TreeDisclosureTests : FolderTests
{
    private static readonly TreeSettings Few = new()
    {
        Rounds = 2,
        Depth = 2,
        MinRows = 20,
    };
    private static readonly string[] Lines = Patients.Lines(Patients.Sick, 900);

    /// <summary>In any round, sums with and without a party would differ by exactly its data.</summary>
    [Fact]
    public async Task Level_AfterAPartyHasLeft_IsNotAnsweredByTheOthers()
    {
        var whole = Three(keepsBook: false);
        await whole.RunAsync();
        int rounds = whole.Seen.Count;
        for (int left = 1; left < rounds; left++)
        {
            var play = Three(keepsBook: false);
            int round = 0;
            play.Between = state =>
            {
                if (round++ == left)
                {
                    play.Leave(1);
                }

                return state;
            };
            Assert.Contains(
                "a fixed set of parties",
                (await Assert.ThrowsAsync<NoAnswerException>(play.GrowAsync)).Message,
                StringComparison.Ordinal
            );
            Assert.Equal(left, play.Seen.Count);
        }
    }

    /// <summary>A server that tolerates dropouts could repeat the request without one party.</summary>
    [Fact]
    public async Task Level_ThatAllowsDropouts_IsNotAnswered()
    {
        var play = Three(keepsBook: false);
        play.KMin = 2;
        Assert.Contains(
            "lets parties drop out",
            (await Assert.ThrowsAsync<NoAnswerException>(play.GrowAsync)).Message,
            StringComparison.Ordinal
        );
        Assert.Empty(play.Seen);
    }

    [Fact]
    public async Task Run_AgainWithoutOneOwner_IsRefusedByTheDisclosureLogs()
    {
        var play = Three(keepsBook: true);
        await play.GrowAsync();
        await play.GrowAsync();
        play.Leave(2);
        Assert.Contains(
            "query exactly the same parties",
            (await Assert.ThrowsAsync<NoAnswerException>(play.GrowAsync)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Run_AgainWithOnePatientMore_IsRefused()
    {
        var play = Three(keepsBook: true);
        await play.GrowAsync();
        File.AppendAllText(Folder["b.csv"], Patients.Lines(Patients.Sick, 1, seed: 9)[0] + "\n");
        Assert.Contains(
            "in fewer than 20 rows",
            (await Assert.ThrowsAsync<NoAnswerException>(play.GrowAsync)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Run_WithRowWeights_IsRefusedByAnOwnerWhoKeepsADisclosureLog()
    {
        var schema = new TableSchema([new SchemaField("w", FieldType.Number) { Minimum = 0, Maximum = 1 }]);
        var play = new TreeOwners(Folder, Patients.Sick, Few with { RowWeights = RowWeights.Of(schema, "w").Text });
        play.Join("a", Lines[..300], keepsBook: true);

        var refusal = await Assert.ThrowsAsync<NoAnswerException>(play.GrowAsync);

        Assert.Contains("only a local run has them", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(play.Seen);
    }

    [Fact]
    public async Task Run_WithSmallerLeavesThanAnOwnerAllows_IsRefused()
    {
        var play = new TreeOwners(Folder, Patients.Sick, Few with { MinRows = 5 });
        play.Join("a", Lines[..400]);
        play.Join("careful", Lines[400..], least: SmallestCount.Usual);
        Assert.Contains("--min-rows 10", (await Assert.ThrowsAsync<NoAnswerException>(play.GrowAsync)).Message, StringComparison.Ordinal);
    }

    /// <summary>Every leaf has at least m rows. Covers are multiples of m, and children's covers add up to their parent's.</summary>
    [Fact]
    public async Task Model_OfATask_TellsOfNoSmallLeaf()
    {
        var play = new TreeOwners(Folder, Patients.Days, Few with { Depth = 6 });
        play.Join("a", Patients.Lines(Patients.Days, 500));
        play.Join("b", Patients.Lines(Patients.Days, 400, seed: 2));
        var model = await play.GrowAsync();

        Assert.All(model.Trees, tree =>
        {
            Assert.True(tree.Length > 10);
            Assert.All(tree, node => Assert.True(node.Cover >= 20 && node.Cover % 20 == 0));
            Assert.All(tree.Where(n => n.Split is not null), node =>
                Assert.Equal(node.Cover, tree[node.Left].Cover + tree[node.Left + 1].Cover)
            );
        });
    }

    private TreeOwners Three(bool keepsBook)
    {
        var play = new TreeOwners(Folder, Patients.Sick, Few);
        play.Join("a", Lines[..300], keepsBook: keepsBook);
        play.Join("b", Lines[300..600], keepsBook: keepsBook);
        play.Join("c", Lines[600..], keepsBook: keepsBook);
        return play;
    }
}
