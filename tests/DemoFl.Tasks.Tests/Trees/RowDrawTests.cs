using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Equal rows are held out and sampled independently, also at different sites.</summary>
[Slow]
public sealed class RowDrawTests : FolderTests
{
    private const int Signs = 3;

    private static readonly TableTask Task = new(
        new TableSchema(
            [.. Enumerable.Range(0, Signs + 1).Select(i => new SchemaField($"c{i}", FieldType.YesNo) { Levels = ["0", "1"] })],
            $"c{Signs}"
        )
    );

    /// <summary>
    /// Half of the rows are left out, so the count in each of a root's 6 bins is binomial. Copies that are drawn together would multiply
    /// its standard deviation by 8 or more. Sites of 4 rows often have no equal rows of their own.
    /// </summary>
    [Theory]
    [InlineData(1, 0.5, 1)]
    [InlineData(1, 0, 0.5)]
    [InlineData(32, 0.5, 1)]
    [InlineData(256, 0.5, 1)]
    public async Task Draws_OfEqualRows_AreIndependent(int sites, double heldOut, double share)
    {
        string[] lines = Lines(1024);
        var play = new TreeOwners(
            Folder,
            Task,
            new TreeSettings
            {
                Rounds = 1,
                Depth = 1,
                HeldOut = heldOut,
                RowShare = share,
            }
        );
        foreach (var (site, rows) in lines.Chunk(lines.Length / sites).Index())
        {
            play.Join($"site-{site}", rows);
        }

        var progress = TreeState.Of(await play.RunAsync()).Progress;
        long[] root = play.Seen.First(round => round.Stage == TreeStage.Level).Sum;
        for (int cell = 0; cell < 2 * Signs; cell++)
        {
            int all = lines.Count(line => line[2 * (cell / 2)] - '0' == cell % 2);
            long drawn = progress.Units!.RowsOf(root[(2 * ((3 * (cell / 2)) + (cell % 2))) + 1]);
            Assert.InRange((drawn - (all / 2.0)) / Math.Sqrt(all / 4.0), -3.5, 3.5);
        }
    }

    [Fact]
    public async Task Draws_OfReorderedFilesWithEqualRows_GiveTheSameSums()
    {
        string[] lines = Lines(600);
        var settings = new TreeSettings
        {
            Rounds = 3,
            Depth = 2,
            RowShare = 0.7,
        };
        var first = new TreeOwners(Folder, Task, settings);
        var second = new TreeOwners(Folder, Task, settings);
        first.Join("a", lines[..200]);
        first.Join("b", lines[200..]);
        second.Join("c", lines[..200].Order());
        second.Join("d", lines[200..].Reverse());
        await first.RunAsync();
        await second.RunAsync();
        Assert.Equal(first.Seen.Select(round => round.Sum), second.Seen.Select(round => round.Sum));
    }

    /// <summary>Otherwise a resumed run would validate on rows that it has trained on.</summary>
    [Fact]
    public async Task Draws_AfterARowIsAppended_StayForAllButItsEquals()
    {
        var task = Columns.TaskOf(new SchemaField("x", FieldType.Number), -1e30, 1e30);
        var play = new TreeOwners(Folder, task, new TreeSettings { Rounds = 1, Depth = 1 });
        play.Join("a", Columns.Lines(300, u => u, Columns.Band));
        var progress = TreeState.Of(await play.RunAsync()).Progress;

        ulong[] before = Of(1, 2, 2, 3);
        Assert.Equal(4, before.Distinct().Count());
        Assert.Equal(before, Of(1, 2, 2, 3, 4)[..4]);
        Assert.Equal(before[..3], Of(1, 2, 2, 3, 3)[..3]);

        ulong[] Of(params double[] values)
        {
            var rows = new FloatRows(1);
            Array.ForEach(values, value => rows.Add([value]));
            return RowIdentities.Of(progress, rows, new float[values.Length], Workers.All);
        }
    }

    private static string[] Lines(int count)
    {
        var random = new Random(1);
        return [.. Enumerable.Range(0, count).Select(_ => string.Join(',', random.GetItems([0, 1], Signs + 1)))];
    }
}
