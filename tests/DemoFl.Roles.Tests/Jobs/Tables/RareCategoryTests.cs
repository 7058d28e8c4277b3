using System.Globalization;
using System.Runtime.InteropServices;
using DemoFl.Coordinator.Reports;
using DemoFl.Diagnostics;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Sharing;
using DemoFl.Tables;

namespace DemoFl.Jobs.Tests;

/// <summary>Training on a column whose categories few persons have.</summary>
public sealed class RareCategoryTests : FolderTests
{
    private const string Jobs = """ "type": "string", "categories": ["clerk", "nurse", "cook", "mayor", "judge"] """;
    private const string Imputed = Jobs + """, "fill": "most-frequent" """;
    private const string Indicated = Jobs + """, "indicator": true """;
    private const string YesNo = """ "type": "boolean" """;
    private const string Dates = """ "type": "date", "parts": ["weekday"], "indicator": true """;
    private const string Numbers = """ "type": "number", "indicator": true """;

    private static readonly SemaphoreSlim Turns = new(2);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Fit_OneMayor_IsTheFitInWhichHeIsAClerk(bool keepsLogs)
    {
        var (report, risks) = await FitAsync(keepsLogs);

        // scikit-learn's LogisticRegression(C=1) on indicators of nurse and cook.
        Assert.Equal([0.36885, 0.58082, 0.76218, 0.36885], risks, (expected, actual) => Math.Abs(expected - actual) < 1e-3);
        var note = Assert.Single(report.Diagnostics);
        Assert.Equal(("rare-categories-merged", "x"), (note.Code, note.Subject));
        Assert.Contains("'mayor', 'judge' in 'x', so the model treats these rows like 'clerk'", note.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Preparation_AtLevelAudited_KeepsEveryCategory()
    {
        var task = TaskOf(Jobs);

        var (layer, diagnostics) = Prepare(task, SitesWith(task, "clerk*20 mayor=1"), ProtectionLevel.Audited);

        Assert.Empty(diagnostics);
        Assert.Equal([1, 1, 1, 1, 1], layer[5..10]);
    }

    /// <summary>Each value is written with its number of rows at each of three sites, or at the first alone after "=".</summary>
    [Theory]
    [InlineData(Jobs, "clerk*20 nurse*15 cook*10 mayor*10 judge=10", "11111")]
    [InlineData(Jobs, "clerk*20 nurse*15 cook*10 mayor*10 judge=9", "01110")]
    [InlineData(Jobs, "clerk*15 nurse*20 cook*10 mayor*10 judge*10 =1", "10111")]
    [InlineData(Jobs, "clerk*20 nurse*15 cook*10 mayor=1 *10", "11100")]
    [InlineData(Jobs, "clerk*20 nurse*15 cook*7 mayor*7 judge*7", "11000")]
    [InlineData(Jobs, "clerk*20 mayor=1", "00000")]
    [InlineData(Imputed, "clerk*20 nurse*15 cook*10 mayor=1 *10", "01100")]
    [InlineData(Imputed, "clerk*20 nurse*15 cook*10 mayor*10 judge*10 =1", "11111")]
    [InlineData(Indicated, "clerk*20 nurse*15 cook*10 mayor=1 *10", "011001")]
    [InlineData(Indicated, "clerk*20 nurse*15 cook*10 mayor*10 judge*10 =1", "011110")]
    [InlineData(Indicated, "mayor=1 *10", "000000")]
    [InlineData(YesNo, "no*20 yes*10", "1")]
    [InlineData(YesNo, "no*20 yes=1", "0")]
    [InlineData(YesNo, "no=1 yes*20", "0")]
    [InlineData(YesNo, "no*20 yes*10 =1", "1")]
    [InlineData(Dates, "2024-01-01*20 2024-01-02*10 2024-01-07=1", "01000001")]
    [InlineData(Numbers, "0*10 1*10 2*10 =1", "10")]
    public void Preparation_RowsWithEqualInputs_AreAtLeastTen(string column, string values, string keptInputs)
    {
        var task = TaskOf(column);
        var sites = SitesWith(task, values);

        var (layer, diagnostics) = Prepare(task, sites);

        int width = task.Inputs.All.Length;
        var rows = sites.SelectMany(site => Enumerable.Range(0, site.Count), (site, row) => site.FeaturesOf(row).ToArray());
        Assert.Equal(keptInputs, string.Concat(layer[width..(2 * width)].Select(scale => scale == 0 ? 0 : 1)));
        if (column != Imputed)
        {
            Assert.All(rows.CountBy(row => string.Join(' ', row.Select(Input))), group => Assert.InRange(group.Value, 10, 1000));
        }

        bool isChanged = keptInputs.Contains('0', StringComparison.Ordinal) || values == "no*20 yes*10 =1";
        Assert.Equal(isChanged, diagnostics.Any(found => found.Code == "rare-categories-merged"));

        // Adding 0 removes the sign of a zero.
        float Input(float value, int index) =>
            (((float.IsNaN(value) ? layer[(2 * width) + index] : value) - layer[index]) * layer[width + index]) + 0;
    }

    /// <summary>The other owners keep the default, and would have enough cooks alone. With three sites, 50 needs a count of 68.</summary>
    [Theory]
    [InlineData(10, "clerk*40 nurse*30 cook*15 mayor*15 judge*15", "11111")]
    [InlineData(50, "clerk*40 nurse*30 cook*15 mayor*15 judge*15", "01000")]
    [InlineData(50, "clerk*40 nurse*30 cook*22 cook=2 mayor*22 mayor=1", "01100")]
    public void Preparation_OneOwnersHigherMinRows_HoldsForAllSites(int minRows, string values, string keptInputs)
    {
        var task = TaskOf(Jobs);

        var (layer, _) = Prepare(task, SitesWith(task, values), firstMinRows: minRows);

        Assert.Equal(keptInputs, string.Concat(layer[5..10].Select(scale => scale == 0 ? 0 : 1)));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    public void Preparation_ManyVisits_CountAsTheirPersons(int personsPerVisit, float scale)
    {
        var task = TaskOf(YesNo).DrawingByPerson();
        var lines = Enumerable.Range(0, 80).Select(row => row < 40 ? $"{row / 2},no" : $"{100 + (row * personsPerVisit)},yes");
        var sites = Enumerable.Range(0, 3).Select(site => Load(task, site, lines)).ToArray();

        Assert.Equal(scale, Prepare(task, sites).Layer[1]);
    }

    [Fact]
    public void Preparation_FewPersonsInManyRareCategories_DoNotFormOneOfTheirOwn()
    {
        var task = TaskOf(Jobs).DrawingByPerson();
        string[] rare = ["cook", "mayor", "judge"];
        var frequent = Enumerable.Range(0, 50).Select(row => $"{row},{(row < 30 ? "clerk" : "nurse")}");
        var lines = frequent.Concat(Enumerable.Range(0, 21).Select(row => $"{100 + (row / 3)},{rare[row % 3]}"));
        var sites = Enumerable.Range(0, 3).Select(site => Load(task, site, lines)).ToArray();

        Assert.Equal([0, 1, 0, 0, 0], Prepare(task, sites).Layer[5..10]);
    }

    [Theory]
    [InlineData("preparation-strict", "preprocessing needs")]
    [InlineData("preparation", "needs a protection level")]
    public void Party_AskedForAPreparationWithoutTheCategories_Refuses(string subject, string reason)
    {
        var task = TaskOf(Jobs);
        var party = new PreparationParty(task, SitesWith(task, "clerk*20 mayor=1")[0]);

        var order = OrderOf(new SubjectTerms(subject, default, new TablePreparation(task).Length));

        Assert.Contains(reason, party.Objection(order), StringComparison.Ordinal);
    }

    [Fact]
    public void Counts_UnderADisclosureLog_HaveNoiseThatOnlyAnotherKeyOrCountRedraws()
    {
        string[] labels = [.. Enumerable.Range(0, 40).Select(level => $"c{level}")];
        long[] CountsOf(string[] order, string book, int rows)
        {
            var task = TaskOf($""" "type": "string", "categories": ["{string.Join("\", \"", order)}"] """);
            var preparation = new TablePreparation(task, screensCategories: true);
            var table = Load(task, 0, Enumerable.Range(0, rows).Select(row => $"{row},c{row % 40}"));
            var request = OrderOf(new("preparation-strict", default, preparation.Length));
            long[] words = WordsOf(new PreparationLog(() => Folder[book], 10).Answer(request, preparation, table, default), request);
            return Array.ConvertAll(labels[1..], label => words[1 + TargetCensus.LengthOf(task.Objective) + Array.IndexOf(order, label)]);
        }

        long[] counts = CountsOf(labels, "one.book", rows: 40);

        Assert.Equal(counts, CountsOf([.. Enumerable.Reverse(labels)], "one.book", rows: 40));
        Assert.NotEqual(counts, CountsOf(labels, "other.book", rows: 40));
        Assert.NotEqual(counts, CountsOf(labels, "one.book", rows: 41));
    }

    private static string SchemaOf(string column) =>
        $$"""{"target": "y", "fields": [{"name": "x", {{column}}}, {"name": "y", "type": "string", "categories": ["well", "ill"]}]}""";

    private static TableTask TaskOf(string column) => new(TableSchema.Parse(System.Text.Encoding.UTF8.GetBytes(SchemaOf(column))));

    private static IEnumerable<string> Cells(string values, int site) =>
        from value in values.Split(' ')
        where site == 0 || value.Contains('*', StringComparison.Ordinal)
        let parts = value.Split('*', '=')
        from cell in Enumerable.Repeat(parts[0], int.Parse(parts[1], CultureInfo.InvariantCulture))
        select cell;

    private static SubjectOrder OrderOf(SubjectTerms terms) =>
        new(default, new Round(1), terms, Layout.Masked, [default, default, default], 3, default, default);

    private static long[] WordsOf(PartyAnswer answer, RoundOrder order)
    {
        var vector = new RingVector(RingWidth.Bits64, order.Length);
        answer.Write(vector, vector);
        return MemoryMarshal.Cast<byte, long>(vector.Bytes).ToArray();
    }

    /// <summary>The first round, with sites that keep no disclosure log and so add no noise.</summary>
    private (float[] Layer, IReadOnlyList<Diagnostic> Diagnostics) Prepare(
        TableTask task,
        Dataset[] sites,
        ProtectionLevel? level = null,
        int firstMinRows = SmallestCount.Usual
    )
    {
        var job = JobFactory.Make(JobFile.Read(null, [$"schema={Folder.Write("schema.json", task.Schema.ToJson())}", "model=linear"]));
        var run = new TableRun(job.Rules, task, job.Model!) { Level = level };
        byte[] start = MemoryMarshal.AsBytes(job.Start.Span).ToArray();
        var state = new TrainingState(start, 0, default, null, null);
        var order = OrderOf(((SubjectQuestion)((NextStep.Ask)run.Next(state)).Question).Terms with { Contributors = null });
        var preparation = TablePreparation.For(task, order);
        long[][] answers = Array.ConvertAll(sites, rows => preparation.Measure(rows, default));
        preparation.CountCategories(sites[0], firstMinRows, noise: null, answers[0], default);
        long[] total = answers.Aggregate((one, other) => [.. one.Zip(other, (x, y) => x + y)]);
        var vector = new RingVector(RingWidth.Bits64, order.Length);
        new ExactAnswer(total).Write(vector, vector);
        var step = run.Take(state, order, new RoundSum(3, vector, null, []));
        return (((TrainingState)step.State).Parameters.ToArray(), step.Diagnostics);
    }

    private Dataset[] SitesWith(TableTask task, string values) =>
        [.. Enumerable.Range(0, 3).Select(site => Load(task, site, Cells(values, site).Select((x, row) => $"{row},{x}")))];

    private Dataset Load(TableTask task, int site, IEnumerable<string> lines)
    {
        var rows = lines.Select((line, row) => $"{line},{(row % 2 == 0 ? "well" : "ill")}\n");
        string path = Folder.Write($"{site}.csv", $"patient_id,x,y\n{string.Concat(rows)}");
        return Datasets.Load($"csv:{path},test=0", task, DatasetLimits.None).Train;
    }

    /// <summary>Fits three sites with one mayor, and predicts a clerk, a nurse, a cook and a mayor from the model's file.</summary>
    private async Task<(RunReport Report, double[] Risks)> FitAsync(bool keepsLogs)
    {
        string[] jobs = ["clerk", "nurse", "clerk", "cook"];
        int[] tenthsIll = [3, 6, 3, 8];
        string TableOf(int site)
        {
            var rows =
                from row in Enumerable.Range(0, 60)
                select $"{jobs[row % 4]},{(((row * 7) + site) % 10 < tenthsIll[row % 4] ? "ill" : "well")}\n";
            return Folder.Write($"{site}.csv", $"x,y\n{string.Concat(rows)}{(site == 1 ? "mayor,ill\n" : "")}");
        }

        string schema = Folder.Write("schema.json", SchemaOf(Jobs));
        string[] settings = [$"schema={schema}", "model=linear", "parties=3", "election-window=0ms", "heartbeat=30s"];
        await using var federation = await Federation.StartAsync(JobFactory.Make(JobFile.Read(null, settings)));
        federation.JoinAll(
            from site in Enumerable.Range(0, 3)
            select new TableTrainer($"n-{site}", job => Datasets.Load($"csv:{TableOf(site)},test=0", job.Table!, DatasetLimits.None), Turns)
            {
                Spending = keepsLogs ? new(Folder[$"{site}.book"], new(1, 1e-6)) : null,
            }
        );
        await federation.CompleteAsync();
        var report = RunReport.Read(federation.RunFile(RunReport.FileName))!;
        var model = TableModel.Open(report.Best!);
        using var patients = model.OpenRows($"csv:{Folder.Write("new.csv", "x\nclerk\nnurse\ncook\nmayor\n")}");
        return (report, [.. model.Answer(patients).Select(answer => (double)answer.Outputs.Span[1])]);
    }
}
