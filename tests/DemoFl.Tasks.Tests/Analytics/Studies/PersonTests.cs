using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Diagnostics;
using DemoFl.Reporting;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>
/// Three sites with 60 patients of three visits each. One further patient has 60 visits, and is alone in having gout, a dose, relapses, a
/// level above 200, a time beyond 100 days and no weight.
/// </summary>
[Slow]
public sealed class PersonTests : InMemoryFolderTests
{
    private const string Repeats = "Some persons have several rows";

    private const string Independent = "independent-rows=true";

    private const string Schema = """
        {"target": "level", "fields": [{"name": "patient_id", "type": "string"}, {"name": "visit", "type": "integer"},
          {"name": "illness", "type": "string", "categories": ["asthma", "diabetes", "gout", "stroke"]},
          {"name": "level", "type": "integer", "constraints": {"minimum": 0, "maximum": 500}}, {"name": "dose", "type": "integer"},
          {"name": "days", "type": "integer"}, {"name": "relapsed", "type": "boolean"}, {"name": "died", "type": "boolean"},
          {"name": "fell", "type": "boolean"}, {"name": "weight", "type": "integer"}]}
        """;

    private static readonly string[] Common = ["asthma", "diabetes", "stroke"];

    private Hospitals Sites => field ??= new(Folder, Schema, [.. Enumerable.Range(0, 3).Select(TableOf)]);

    [Theory]
    [InlineData("strict")]
    [InlineData("audited")]
    public async Task TableOne_OnePatientsCategoryOrValue_IsHiddenAndFiguresCountRows(string level)
    {
        var result = await Sites.AskAsync($"table-one by=illness columns=level,dose level={level}");

        Assert.DoesNotContain(result.Column("numbers", "mean"), mean => mean > 300);
        Assert.Equal((600, 181), ((long)result.Details["rows"]!, (long)result.Details["persons"]!));
        Assert.Contains(result.Notes, note => note.StartsWith("600 rows of 181 persons used", StringComparison.Ordinal));
        double[] levels = [.. Sites.Rows.SelectMany(rows => rows).Select(row => double.Parse(row.Split(',')[3], null)).Order()];
        Assert.InRange(result.Column("numbers", "median")[0], levels[280], levels[320]);
    }

    [Fact]
    public async Task TableOne_TheOwnersSayThatEachRowIsAPerson_CountsRows()
    {
        CountRows();

        var result = await Sites.AskAsync("table-one by=illness columns=level level=audited");

        Assert.Contains(result.Column("numbers", "mean"), mean => mean > 300);
        Assert.Null(result.Details["persons"]);
        Assert.All(result.Diagnostics, found => Assert.Equal("quartiles-coarse", found.Code));
    }

    [Fact]
    public async Task TableOne_ASchemaWithoutTheIdentifier_CountsPersons()
    {
        var sites = Sites;
        Folder.Write("schema.json", """{"primaryKey": "visit", "fields": [{"name": "visit"}, {"name": "level", "type": "integer"}]}""");

        Assert.Equal(181, (long)(await sites.AskAsync("table-one")).Details["persons"]!);
    }

    [Fact]
    public async Task TableOne_RareCategoriesOfTheSameFewPersons_DoNotAddUp()
    {
        Sites.Rows.ForEach(rows => rows.RemoveAll(row => row.Split(',')[2] is "gout" or "stroke"));
        Sites.Rows[0].AddRange(Enumerable.Range(0, 24).Select(i => $"Q{i / 4},1,{(i % 2 == 0 ? "gout" : "stroke")},400,0,9,no,no,no,70"));

        var result = await Sites.AskAsync("table-one columns=illness level=audited");

        Assert.Contains("diabetes + gout + stroke", Assert.Single(result.Diagnostics.WarningTexts()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TableOne_ManyValuesOfFewerThanFortyPersons_HaveNoQuartiles()
    {
        var result = await Sites.AskAsync("table-one | columns=level | where=level > 195 | level=audited");

        Assert.InRange(result.Column("numbers", "n")[0], 70, 99);
        Assert.Equal(double.NaN, result.Column("numbers", "median")[0]);
    }

    [Theory]
    [InlineData("table-one | columns=level | where=level > 198")]
    [InlineData("survival | formula=Surv(days, relapsed) ~ 1")]
    [InlineData("regression | formula=level ~ dose")]
    [InlineData("regression | formula=level ~ dose + cluster(visit)")]
    [InlineData("regression | columns=dose")]
    public async Task Ask_EnoughRowsOfTooFewPersons_IsRefused(string job)
    {
        Assert.Matches("counting .* once", await Sites.RefusalAsync($"{job} | level=audited | {Independent}"));

        CountRows();
        await Sites.AskAsync($"{job} | level=audited");
    }

    [Theory]
    [InlineData("regression | formula=level ~ 1 | weights=1 + 1000 * dose")]
    [InlineData("regression | formula=level ~ 1 | weights=1 + dose | robust=true | where=visit < 10")]
    [InlineData("regression | formula=level ~ 1 + cluster(days) | weights=1 + 4 * dose | where=visit < 4")]
    [InlineData("cox | formula=Surv(days, fell) ~ died + offset(dose)")]
    [InlineData("validate | score=level + 1000 * dose | score-type=points | outcome=fell | where=visit < 20")]
    public async Task Ask_OnePatientsRowsDominateTogether_IsRefused(string job)
    {
        string refusal = await Sites.RefusalAsync($"{job} | level=audited | {Independent}");
        Assert.StartsWith("one person dominates", refusal, StringComparison.Ordinal);

        CountRows();
        await Sites.AskAsync($"{job} | level=audited");
    }

    [Fact]
    public async Task Regression_AtStrictWithEquallyManyVisits_AnswersOneModelAfterAnother()
    {
        // The patient with many visits has no weight.
        foreach (string terms in (string[])["weight + cluster(days)", "weight + days", "weight + visit"])
        {
            Assert.Equal(540, (long)(await Sites.AskAsync($"regression | formula=level ~ {terms} | {Independent}")).Details["rows"]!);
        }
    }

    [Fact]
    public async Task Validate_RepeatedRows_HasBinsOfTenPersonsAndRanksAllRows()
    {
        var cells = Sites.Rows.SelectMany(rows => rows).Select(row => row.Split(','));
        var levels = cells.ToLookup(row => row[8] != "False", row => double.Parse(row[3], null));
        double area = levels[true].SelectMany(_ => levels[false], (a, b) => (1 + Math.Sign(a - b)) / 2.0).Average();

        var result = await Sites.AskAsync("validate | score=level | score-type=points | outcome=fell | level=audited");

        // Only the round that counts the bins' rows has one value for each. The last bin has the patient's 60 rows, and nine others.
        long[] sizes = Sites.Seen.Select(round => round.Sum).First(sum => sum.Length == (int)result.Details["bins"]! && sum.Sum() == 600);
        Assert.InRange(sizes[^1], 69, 100);
        Assert.Equal(area, result.Column("measures", "estimate")[0], tolerance: 0.01);
    }

    [Fact]
    public async Task Survival_60LateEventsOfThreePatients_HasNoPointAtStrict()
    {
        string[][] tables = [.. Enumerable.Range(0, 3).Select(LinesOf)];
        var sites = new Hospitals(Folder, Schema, tables) { KeepsBooks = false };

        var result = await sites.AskAsync($"survival | formula=Surv(days, relapsed) ~ 1 | {Independent}");

        Assert.Contains(result.Diagnostics, found => found.Code == "survival-curve-empty");

        static string[] LinesOf(int site) =>
            [
                "patient_id,visit,illness,level,dose,days,relapsed,died,fell,weight",
                .. Enumerable.Range(0, 15).Select(i => $"early-{site}-{i},1,asthma,1,0,1,true,false,false,70"),
                .. Enumerable.Range(0, 20).Select(i => $"late-{site},{i},asthma,1,0,60,true,false,false,70"),
                .. Enumerable.Range(0, 165).Select(i => $"well-{site}-{i},1,asthma,1,0,{100 + (i % 20)},false,false,false,70"),
            ];
    }

    [Fact]
    public async Task Survival_OnePatientAtRisk_EndsTheCurveAtTheTenthLongestTime()
    {
        var longest = Sites.Rows.SelectMany(rows =>
            rows.Select(row => row.Split(',')).GroupBy(cells => cells[0], (_, own) => own.Max(cells => double.Parse(cells[5], null)))
        );

        var result = await Sites.AskAsync($"survival | formula=Surv(days, fell) ~ 1 | level=audited | {Independent}");

        Assert.Equal(longest.OrderDescending().ElementAt(9), result.Column("survival", "time").Max());
    }

    [Theory]
    [InlineData("regression | formula=level ~ weight")]
    [InlineData("regression | columns=weight")]
    [InlineData("regression | formula=level ~ weight + cluster(days)")]
    [InlineData("cox | formula=Surv(visit, days, fell) ~ weight")]
    [InlineData("survival | formula=Surv(days, fell) ~ died")]
    public async Task Ask_RepeatedRowsThatWouldCountAsIndependent_AreRefusedUnlessTheJobSaysSo(string job)
    {
        Assert.StartsWith(Repeats, await Sites.RefusalAsync($"{job} | level=audited"), StringComparison.OrdinalIgnoreCase);

        var result = await Sites.AskAsync($"{job} | level=audited | {Independent}");

        Assert.Equal(DiagnosticSeverity.Note, Assert.Single(result.Diagnostics, found => found.Code == "persons-repeat").Severity);
    }

    [Theory]
    [InlineData("regression | formula=level ~ weight + cluster(patient_id)")]
    [InlineData("regression | formula=level ~ weight + (1|patient_id)")]
    [InlineData("regression | formula=level ~ weight | where=visit == 1")]
    [InlineData("cox | formula=Surv(visit, days, died) ~ weight")]
    [InlineData("table-one | columns=weight")]
    public async Task Ask_RepeatedRowsThatTheMethodAllowsFor_HasNoFinding(string job) =>
        Assert.DoesNotContain(Repeats, (await Sites.AskAsync($"{job} | level=audited")).ToText(), StringComparison.Ordinal);

    [Theory]
    [InlineData("table-one | by=died | columns=weight,fell", "tests", "smd", "p")]
    [InlineData("validate | formula=fell ~ weight + cluster(patient_id) | folds=2", "measures", "estimate", "low")]
    public async Task Ask_DescriptionOfRepeatedRows_LeavesOutOnlyTheInference(string job, string table, string estimate, string inference)
    {
        var result = await Sites.AskAsync($"{job} | level=audited");
        var declared = await Sites.AskAsync($"{job} | level=audited | {Independent}");

        Assert.Equal(declared.Column(table, estimate), result.Column(table, estimate));
        Assert.All(result.Column(table, inference), value => Assert.Equal(double.NaN, value));
        Assert.True(double.IsFinite(declared.Column(table, inference)[0]));
        Assert.Contains("tests and intervals are left out", result.ToText(), StringComparison.Ordinal);
        Assert.Empty(result.Diagnostics.WarningTexts());
    }

    [Theory]
    [InlineData("strict")]
    [InlineData("audited")]
    public async Task Statistics_OnePatientsRows_OpenNoCell(string level)
    {
        var result = await Sites.AskAsync($"statistics level={level}");

        var gout = RowOf(result, "categories", "gout");
        Assert.Equal(false, gout[3]);
        Assert.InRange((long)gout[2]!, 0, 30);
        Assert.Null(RowOf(result, "numbers", "dose")[4]);
        Assert.Equal(600L, RowOf(result, "numbers", "level")[1]);
        Assert.Equal(181, (long)result.Details["persons"]!);
    }

    [Fact]
    public async Task Histogram_OnePatientsBin_IsMerged() =>
        Assert.Equal(
            600,
            Assert.Single((await Sites.AskAsync("histogram column=level range=0,500 bins=2 level=audited")).Column("bins", "rows"))
        );

    [Fact]
    public async Task Ask_QuestionsThatDifferByOnePatient_AreRefusedOrFlagged()
    {
        await Sites.AskAsync("table-one columns=level");

        Assert.Contains("fewer than 10 persons", await Sites.RefusalAsync("table-one columns=level,weight"), StringComparison.Ordinal);
        await Sites.AskAsync($"regression | formula=level ~ weight | level=audited | {Independent}");
        Assert.Equal(1, Assert.Single(Sites.QuestionsAt(0)[^1].Flags).Persons);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Ask_AfterOnePatientWasAdded_IsRefused(bool hadRepeats)
    {
        var added = Sites.Rows[0][180..];
        Sites.Rows[0] = [.. Sites.Rows[0][..180].Where((_, row) => hadRepeats || row % 3 == 0)];
        await Sites.AskAsync("table-one columns=level");
        Sites.Rows[0].InsertRange(0, added);

        Assert.Contains("fewer than 10 persons", await Sites.RefusalAsync("table-one columns=level"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ask_GroupsThatDifferByTwoPatients_IsRefused()
    {
        foreach (var rows in Sites.Rows)
        {
            rows.Clear();
            rows.AddRange(Enumerable.Range(0, 900).Select(i => $"P{i / 15},1,asthma,{i % 97},0,9,no,{i < 450},{i < 480},70"));
        }

        await Sites.AskAsync("table-one by=died columns=level");

        Assert.Contains("expose a few persons", await Sites.RefusalAsync("table-one by=fell columns=level"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Statistics_UnderAnEpsilon_SendTheSameWhoeverThePersonsAre()
    {
        var sites = Sites;
        Folder.Write("schema.json", """{"fields": [{"name": "relapsed", "type": "boolean"}]}""");
        await sites.AskAsync("statistics level=dp epsilon=1");
        long[][] detected = [.. sites.Seen.Select(round => round.Sum)];

        CountRows();
        await sites.AskAsync("statistics level=dp epsilon=1");

        Assert.Equal(detected, sites.Seen.Select(round => round.Sum));
    }

    /// <summary>Each of twelve persons has large values in two columns, so that their leverages add up to over 0.9 long before.</summary>
    [Fact]
    public void IsolatedBy_Persons_AreThoseWhoseBlockOfTheHatMatrixHasALargeEigenvalue()
    {
        var random = new Random(3);
        int[] personOf = [.. Enumerable.Range(0, 600).Select(row => row % 30)];
        var x = CreateMatrix.Dense(600, 24, (row, column) => (random.NextDouble() - 0.5) * (personOf[row] == column / 2 ? 4 + column : 1));
        var q = x.QR().Q;
        double LeverageOf(int person) => Math.Pow(CreateMatrix.Dense(20, 24, (i, j) => q[person + (30 * i), j]).L2Norm(), 2);
        double[][] columns = [.. x.EnumerateColumns().Select(column => (double[])[.. column, .. new double[RowMatrix.Block]])];
        var matrix = new RowMatrix(600, 24, first => Array.ConvertAll(columns, c => c[first..(first + RowMatrix.Block)]), default);

        int[] found = [.. matrix.IsolatedBy(new Projection(matrix.Gram()), personOf).Select(person => person.Row)];

        Assert.Equal(Enumerable.Range(0, 30).Where(person => LeverageOf(person) >= 0.9), found);
        Assert.InRange(found.Length, 3, 9);
    }

    private static object?[] RowOf(TaskResult result, string table, string name) =>
        [.. result.Tables.Single(t => t.Name == table).Rows.Single(row => row.Contains(name))];

    private static string[] TableOf(int site)
    {
        var random = new Random(site);
        var visits =
            from patient in Enumerable.Range(0, 60)
            from visit in Enumerable.Range(1, 3)
            select $"P{patient},{visit},{Common[patient % 3]},{random.Next(50, 200)},0,{random.Next(5, 100)},no,"
                + $"{visit == 3 && patient % 2 == 0},{random.Next(2) == 0},{random.Next(50, 99)}";
        var ofOne = Enumerable.Range(1, site == 0 ? 60 : 0).Select(visit => $"P99,{visit},gout,{400 + visit},5,{100 + visit},yes,no,yes,");
        return ["patient_id,visit,illness,level,dose,days,relapsed,died,fell,weight", .. visits, .. ofOne];
    }

    private void CountRows()
    {
        for (int site = 0; site < Sites.Rows.Count; site++)
        {
            new PersonFile("").Write(Sites.SourceOf(site).Book);
        }
    }
}
