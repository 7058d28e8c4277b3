using DemoFl.Analytics;
using DemoFl.Tables;
using DemoFl.Trees;
using DemoFl.Trees.Tests;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Real federations train trees that are byte-identical to those from pooled distinct rows, despite failures.</summary>
[Slow]
public sealed class TreesTests : FolderTests
{
    private const int Owners = 4;

    private static readonly TreeSettings Settings = new() { Rounds = 4, Depth = 4 };
    private static readonly TableTask Task = Patients.Sick;
    private static readonly string[] Lines = [.. Patients.Lines(Task, 1_200).Distinct()];

    private readonly string[] _keys = new string[Owners];

    public TreesTests()
    {
        for (int i = 0; i < Owners; i++)
        {
            _keys[i] = Folder[$"{i}.key"];
            using var key = IdentityKey.LoadOrCreate(_keys[i]);
            Write($"{i}.csv", Lines.Where((_, line) => line % Owners == i));
        }
    }

    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    [InlineData(Layout.Plain)]
    internal async Task Run_InAnyLayout_GivesTheModelOfAllRows(Layout layout)
    {
        await using var federation = await StartAsync(layout);
        JoinAll(federation);
        await AssertPooledAsync(federation);
    }

    /// <summary>The leader returns with the same key and rereads its dataset.</summary>
    [Fact]
    public async Task Run_ALeaderIsLostInTheMiddleOfATree_GivesTheSameModel()
    {
        await using var federation = await StartAsync(Layout.Masked);
        var members = JoinAll(federation);
        await federation.Events.WhenAsync<CoordinatorEvent.RoundStarted>(e => e.Spec.Round == new Round(8));
        var seated = (await federation.Events.WhenAsync<CoordinatorEvent.LeadersSeated>()).Leaders;
        int lost = Array.FindIndex(members, m => seated.Seats.Any(s => s.Holder == m.Id));
        await members[lost].StopAsync();
        Join(federation, lost);
        await AssertPooledAsync(federation);
    }

    /// <summary>The server loses the parent nodes' histograms, so parties aggregate both siblings.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    [InlineData(8)]
    public async Task Run_TheServerIsRestartedInTheMiddleOfATree_GivesTheSameModel(ulong round)
    {
        await using var federation = await StartAsync(Layout.Masked);
        var struck = federation.StrikeServerAsync(happened => happened is CoordinatorEvent.Committed m && m.Round == new Round(round));
        JoinAll(federation);
        await struck;
        await federation.ReviveServerAsync();
        await AssertPooledAsync(federation);
    }

    /// <summary>The party cannot be replaced: a sum without it would differ from earlier ones by exactly its rows.</summary>
    [Fact]
    public async Task Run_APartyStaysAway_EndsWithWhatHasGrown()
    {
        await using var federation = await StartAsync(Layout.Masked, patience: TimeSpan.FromMilliseconds(300));
        var members = JoinAll(federation);
        await federation.Events.WhenAsync<CoordinatorEvent.RoundStarted>(e => e.Spec.Round == new Round(9));
        await members[0].StopAsync();
        await federation.CompleteAsync();

        var model = TreesFile.Read(federation.Server.NewestCheckpoint!);
        Assert.InRange(model.Trees.Length, 1, 3);
        Assert.Contains("offline for too long", (await federation.Server.Completion).Reason, StringComparison.Ordinal);
    }

    private static byte[] Bytes(BoostedTrees model)
    {
        using var file = new MemoryStream();
        XgboostFile.Write(model, file, isBinary: true);
        return file.ToArray();
    }

    private static Task<Federation> StartAsync(Layout layout, TimeSpan? patience = null) =>
        Federation.StartAsync(
            Job.Of(
                "trees",
                new TreeRun(Settings.Rounds, patience),
                TreeRun.Begin(Task, Settings),
                (int)TreeRun.LongestAnswer(Task, Settings),
                Rules.Of(Owners, TreeRun.RoundsOf(Settings), layout)
            )
        );

    private Member[] JoinAll(Federation federation) => [.. Enumerable.Range(0, Owners).Select(i => Join(federation, i))];

    private Member Join(Federation federation, int owner)
    {
        string path = Folder[$"{owner}.csv"];
        var source = new OwnerTableSource(path, (schema, fields) => SchemaRows.Open(path, schema, fields: [.. fields]));
        return federation.Join($"n-{owner}", StubTrainer.Steady(), o => o with { Key = IdentityKey.Load(_keys[owner]), Subjects =
                    new Dictionary<string, IPartySubject> { [TreeRun.Subject] = new TreeParty(() => source) } });
    }

    private string Write(string name, IEnumerable<string> lines) =>
        Folder.Write(name, string.Join('\n', lines.Prepend(string.Join(',', Task.Schema.Fields.Select(f => f.Name)))) + "\n");

    private async Task AssertPooledAsync(Federation federation)
    {
        await federation.CompleteAsync();
        string all = Write("all.csv", Lines);
        using var rows = SchemaRows.Open(all, Task.Schema);
        Assert.Equal(
            Bytes(PooledTrees.Grow(Task, Settings, rows, all, threads: 1)),
            Bytes(TreesFile.Read(federation.Server.NewestCheckpoint!))
        );
    }
}
