using System.Runtime.InteropServices;
using DemoFl.Analytics;
using DemoFl.Coordinator.Reports;
using DemoFl.Node;
using DemoFl.Sharing;
using DemoFl.Trees;
using ContributorCount = DemoFl.Protocol.ContributorCount;

namespace DemoFl.Jobs.Tests.Contributors;

/// <summary>Four sites, of which only the first few have held-out rows, events or values of a column.</summary>
[Slow]
public sealed class TableContributorTests : FolderTests
{
    private const int Sites = 4;

    private static readonly SemaphoreSlim Turns = new(2);

    private string Schema =>
        Folder.Write(
            "schema.json",
            """
            {"target": "y", "fields": [{"name": "a", "type": "number"}, {"name": "b", "type": "number"},
              {"name": "y", "type": "string", "categories": ["no", "yes"]}]}
            """
        );

    [Theory]
    [InlineData(0, "evaluation", null, "")]
    [InlineData(2, null, null, "evaluation-withheld")]
    [InlineData(3, "evaluation", "Model evaluation on 150 held-out rows", "")]
    public async Task Evaluation_FewSitesHoldOutRows_IsNotAsked(int holders, string? lastRound, string? title, string codes)
    {
        var (report, _) = await TrainAsync(site => $"{TableOf(site)},test={(site < holders ? "0.5" : "0")}");

        Assert.Equal((lastRound, title, codes), (report.Rounds[^1].Subject, report.Rounds[^1].Plot?.Title, CodesOf(report)));
    }

    [Theory]
    [InlineData(6, "Model evaluation on 300 held-out rows", "")]
    [InlineData(5, null, "evaluation-withheld")]
    public async Task Evaluation_InTwoGroups_NeedsHeldOutRowsAtEverySite(int holders, string? title, string codes)
    {
        var (report, _) = await TrainAsync(site => $"{TableOf(site)},test={(site < holders ? "0.5" : "0")}", sites: 6);

        Assert.Equal((title, codes), (report.Rounds[^1].Plot?.Title, CodesOf(report)));
    }

    [Theory]
    [InlineData(2, "auc-withheld")]
    [InlineData(3, "")]
    public async Task Evaluation_FewSitesHaveEvents_HasNoAuc(int withEvents, string codes)
    {
        var (report, _) = await TrainAsync(site => TableOf(site, hasEvents: site < withEvents));

        bool hasAuc = report.Rounds[^1].Plot!.Bars.Any(bar => bar.Label.StartsWith("AUC", StringComparison.Ordinal));
        Assert.Equal((withEvents >= 3, codes), (hasAuc, CodesOf(report)));
    }

    [Theory]
    [InlineData(1, false, "feature-at-few-sites")]
    [InlineData(2, true, "feature-at-few-sites")]
    [InlineData(3, true, "")]
    public async Task Preparation_FewSitesHaveAColumn_HasNoiseInThatColumn(int withValues, bool keepsLogs, string codes)
    {
        var (report, centers) = await TrainAsync(site => $"{TableOf(site, hasB: site < withValues)},test=0", keepsLogs);

        float pooled = 1049.5f + (50 * (withValues - 1));
        Assert.Equal((49.5f, withValues >= 3, codes), (centers[0], centers[1] == pooled, CodesOf(report)));
        Assert.Equal(pooled, centers[1], 40f);
    }

    [Fact]
    public void Answers_OfASiteThatLacksAFigure_AreRandomUntilItIsCounted()
    {
        var preparation = new TablePreparation(TableTask.Read(Schema));
        foreach (bool isCounted in new[] { false, true })
        {
            var order = OrderOf(new() { Shown = new(isCounted ? [0] : []) });
            long[] heldOut = new long[4];

            HeldOutContributors.Mark(order, heldOut);
            long[] moments = new ColumnContributors(preparation, order).Marked(new long[preparation.Length])[
                preparation.Columns[0].Moments
            ];

            Assert.All(heldOut.Concat(moments), word => Assert.Equal(isCounted, (int)word == 0));
        }
    }

    [Fact]
    public void Answer_OfAWithheldColumn_HasNoiseThatRepeatsOnlyUnderTheSameSecret()
    {
        var task = TableTask.Read(Schema);
        var preparation = new TablePreparation(task);
        var rows = Datasets.Load($"csv:{TableOf(0)}", task, DatasetLimits.None).Train;
        var terms = new SubjectTerms("preparation-audited", default, preparation.Length) { Contributors = new() { Withheld = new([1]) } };
        var order = OrderOf(new()) with { Terms = terms };
        ColumnMoments Read(long[] answer) => ColumnMoments.Read(answer.AsSpan(preparation.Columns[1].Moments));
        ColumnMoments WithoutLog() => Read(new ColumnContributors(preparation, order).Measure(rows, book: null, default));
        ColumnMoments WithLog(string name)
        {
            var vector = new RingVector(RingWidth.Bits64, preparation.Length);
            new PreparationLog(() => Folder[name], 10).Answer(order, preparation, rows, default).Write(vector, vector);
            return Read(MemoryMarshal.Cast<byte, long>(vector.Bytes).ToArray());
        }

        ColumnMoments[] first = [WithoutLog(), WithLog("one.book"), WithLog("other.book")];
        ColumnMoments[] second = [WithoutLog(), WithLog("one.book"), WithLog("other.book")];

        Assert.Equal(first, second);
        Assert.Distinct(first);
    }

    [Fact]
    public void Request_ThatAsksForNoise_IsSigned()
    {
        var counted = OrderOf(new() { Shown = new([0]) });

        Assert.Equal((counted with { Terms = counted.Terms with { Contributors = null } }).Statement(), counted.Statement());
        Assert.NotEqual(counted.Statement(), OrderOf(new() { Withheld = new([0]) }).Statement());
    }

    [Theory]
    [InlineData(2, 0, "evaluation-withheld")]
    [InlineData(3, 1, "")]
    public async Task Trees_FewSitesHoldOutRows_HaveNoMetrics(int large, int counts, string codes)
    {
        await using var federation = await StartAsync($"schema={Schema}", "model=trees", "rounds=2", "max-depth=1");
        federation.JoinAll(Sites, (options, site) =>
        {
            var table = Datasets.TableOf($"csv:{TableOf(site, rows: site < large ? 200 : 1)}", DatasetLimits.None);
            return options with { Subjects = Handler(TreeRun.Subject, new TreeParty(() => table, keepsBook: false)) };
        });

        var report = await ReportAsync(federation);

        Assert.Equal((large >= 3, codes), (report.Rounds.Any(row => row.Loss is not null), CodesOf(report)));
        Assert.Equal(counts, federation.Events.All.OfType<CoordinatorEvent.Calibrated>().Count());
        Assert.Equal(large < 3, report.Rounds.Count == 5);
    }

    [Fact]
    public async Task Histogram_ASiteMissesTheRange_IsLeftOutOfTheBins()
    {
        await using var federation = await StartAsync("task=histogram", "column=a");
        int calls = 0;
        double[] ValuesOf(int site) => site == 0 && calls++ == 0 ? throw new NoAnswerException("not yet") : [1, 2, 3];
        federation.JoinAll(Sites, (options, site) =>
            options with
            {
                Subjects = Handler("histogram", new HistogramParty(_ => ValuesOf(site))),
            }
        );

        Assert.Equal("9 rows counted", (await ReportAsync(federation)).Reason);
    }

    private static Dictionary<string, IPartySubject> Handler(string name, IPartySubject party) => new() { [name] = party };

    private static string CodesOf(RunReport report) => string.Join(' ', report.Diagnostics.Select(found => found.Code));

    private static Task<Federation> StartAsync(params string[] settings) =>
        Federation.StartAsync(
            JobFactory.Make(JobFile.Read(null, [$"parties={Sites}", "election-window=0ms", "heartbeat=30s", .. settings]))
        );

    private static async Task<RunReport> ReportAsync(Federation federation)
    {
        await federation.CompleteAsync();
        return RunReport.Read(federation.RunFile(RunReport.FileName))!;
    }

    private static SubjectOrder OrderOf(ContributorCount count) =>
        new(default, default, new("preparation-strict", default, 1) { Contributors = count }, Layout.Masked, [], 3, default, default);

    private string TableOf(int site, bool hasB = true, bool hasEvents = true, int rows = 100)
    {
        var lines =
            from row in Enumerable.Range(0, rows)
            select $"{row * 37 % 100},{(hasB ? 1000 + (100 * site) + row : null)},{(hasEvents && row % 2 == 0 ? "yes" : "no")}";
        return Folder.Write($"{site}.csv", $"a,b,y\n{string.Join('\n', lines)}\n");
    }

    private async Task<(RunReport Report, float[] Model)> TrainAsync(Func<int, string> dataOf, bool keepsLogs = false, int sites = Sites)
    {
        await using var federation = await StartAsync($"schema={Schema}", "model=linear", "solver=sgd", "rounds=1", $"parties={sites}");
        federation.JoinAll(
            from site in Enumerable.Range(0, sites)
            select new TableTrainer($"n-{site}", job => Datasets.Load($"csv:{dataOf(site)}", job.Table!, DatasetLimits.None), Turns)
            {
                Spending = keepsLogs ? new(Folder[$"{site}.book"], new(1, 1e-6)) : null,
            }
        );
        return (await ReportAsync(federation), federation.CommittedModel());
    }
}
