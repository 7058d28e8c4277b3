using DemoFl.Sharing;
using DemoFl.Sharing.Tests.Oracles;

namespace DemoFl.Trees.Tests;

/// <summary>
/// Promise P4 for whole trees: the view of the server and all but one leader does not distinguish two honest parties' datasets.
/// </summary>
public sealed class TreeViewTests : FolderTests
{
    private const int Slots = 3,
        Unseen = 1;

    /// <summary>
    /// Two parties swap datasets. All revealed sums are equal. With the honest leader's masks modelled as uniform, and so invariant under
    /// shifts, the adversary's view of every round is equal too.
    /// </summary>
    [Fact]
    public async Task Run_TwoHonestTablesSwapped_LooksTheSameInEveryRound()
    {
        string[] lines = Patients.Lines(Patients.Sick, 500);
        var one = await RunAsync(lines[..150], lines[150..350], lines[350..]);
        var other = await RunAsync(lines[150..350], lines[..150], lines[350..]);
        Assert.Equal(one.Seen.Count, other.Seen.Count);
        for (int round = 0; round < one.Seen.Count; round++)
        {
            Assert.Equal(one.Seen[round].Sum, other.Seen[round].Sum);
            var before = one.Answers[round].ToArray();
            var after = other.Answers[round].ToArray();
            Assert.NotEqual(before[0].ToBytes(), after[0].ToBytes());

            var table = new TableShares(new SeededShares(7));
            var random = new Random(round);
            foreach (int party in new[] { 0, 1 })
            {
                table[party, Unseen] = PartyInput.Uniform(RingWidth.Bits64, before[0].Vector.Length, random);
            }

            byte[] view = ViewOf(before, table);
            Assert.NotEqual(view, ViewOf(after, table));
            var change = before[1].Minus(before[0]);
            table[0, Unseen] = table[0, Unseen].Plus(change);
            table[1, Unseen] = table[1, Unseen].Minus(change);
            Assert.Equal(view, ViewOf(after, table));
        }
    }

    /// <summary>The third party is corrupt, too.</summary>
    private static byte[] ViewOf(PartyInput[] inputs, TableShares shares) =>
        [.. new MaskedRound(inputs, Slots, shares).View([0, 2], [2]).SelectMany(seen => seen.ToBytes())];

    private async Task<TreeOwners> RunAsync(string[] first, string[] second, string[] corrupt)
    {
        var play = new TreeOwners(Folder, Patients.Sick, new TreeSettings { Rounds = 2, Depth = 3 });
        play.Join("x", first);
        play.Join("y", second);
        play.Join("z", corrupt);
        await play.GrowAsync();
        return play;
    }
}
