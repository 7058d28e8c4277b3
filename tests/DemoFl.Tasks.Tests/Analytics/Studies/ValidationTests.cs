using System.Text.Json.Nodes;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Diagnostics;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Rounds.Reporting;
using static DemoFl.Analytics.Tests.Studies.PredictionTests;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>The task validate: its measures equal R's, which validation.R has written, and it keeps to its declaration.</summary>
[Slow]
public sealed class ValidationTests : InMemoryFolderTests
{
    private const string Risk = "validate | score=1 / (1 + exp(time / 5 - 3 + age / 999)) | outcome=died | level=audited";

    private static readonly Dictionary<string, JsonNode> Cases = CasesOf("validations");

    public static TheoryData<string> Jobs => [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Jobs))]
    public async Task Validate_AtAudited_EqualsR(string job)
    {
        var sites = job.Contains("patient", StringComparison.Ordinal) ? Trial.VisitsIn(Folder) : Trial.In(Folder);
        string fitted = Cases[job]["fitted"] is { } fit ? $" | fitted={await FitAsync(sites, (string)fit[0]!)}" : "";

        var result = await sites.AskAsync(
            $"validate | {job}{fitted} | independent-rows=true{(job.Contains("level", StringComparison.Ordinal) ? "" : " | level=audited")}"
        );

        var expected = Cases[job]["measures"]!.AsObject();
        Assert.Equal(expected.Select(measure => measure.Key), result.Tables[0].Rows.Select(row => (string)row[0]!));
        foreach (var ((name, numbers), row) in expected.Zip(result.Tables[0].Rows))
        {
            double[] known = NumbersOf(numbers);
            if (name == "AUC")
            {
                // Rows of one bin count as tied, and the interval rests on estimated counts.
                Assert.Equal(known[0], (double)row[1]!, job.Contains("points", StringComparison.Ordinal) ? 1e-9 : 0.002);
                Assert.Equal(known[1], (double)row[2]!, 0.05 * known[1]);
            }
            else
            {
                AssertClose(known, row.Skip(1).Take(known.Length).Cast<double>());
            }
        }

        Assert.Empty(result.Diagnostics.WarningTexts());
        Assert.Contains("<svg", FigureFile.Of(result.Figure), StringComparison.Ordinal);
    }

    [Fact]
    public async Task CrossValidate_VisitsWithoutCluster_EqualsRsFoldsOfPatients()
    {
        var expected = Cases["formula=pain ~ week + cluster(patient) | folds=4"]["measures"]!.AsObject().First().Value;

        var result = await Trial.VisitsIn(Folder).AskAsync("validate | formula=pain ~ week | folds=4 | level=audited");

        Assert.Equal(NumbersOf(expected)[0], (double)result.Tables[0].Rows[0][1]!, 1e-8);
    }

    [Fact]
    public void Folds_OfClustersThatShareAPerson_AreOne()
    {
        var clusters = Analytics.Studies.RowGroups.By([1, 2, 2, 3, 4, 4]);

        Assert.Equal([0, 0, 0, 0, 1, 1], clusters.JoinedBy(Analytics.Studies.RowGroups.By([7, 7, 8, 8, 9, 10])).IndexOf);
    }

    [Fact]
    public async Task Validate_OwnFigures_AreTheSitesAndStayThere()
    {
        var sites = Trial.In(Folder);

        var result = await sites.AskAsync(Risk);

        // Columns 3, 7 and 8 are age, time and died.
        double[][] rows =
        [
            .. sites.Rows[1].Select(line => line.Split(',')).Select(c => new[] { c[3], c[7], c[8] }.Select(double.Parse).ToArray()),
        ];
        var scored = rows.ToLookup(row => row[2] == 1, row => 1 / (1 + Math.Exp((row[1] / 5) - 3 + (row[0] / 999))));
        double area = scored[true].SelectMany(_ => scored[false], (a, b) => (Math.Sign(a - b) + 1) / 2.0).Average();
        double brier = (scored[true].Sum(p => (1 - p) * (1 - p)) + scored[false].Sum(p => p * p)) / rows.Length;
        var own = Assert.Single(OwnValidation.Read(sites.SourceOf(1).Book)).Figures;
        AssertClose([area, brier], own.Take(2).Select(figure => figure.Own!.Value));
        Assert.Equal(result.Column("measures", "estimate"), own.Select(figure => figure.Pooled!.Value));
        Assert.Equal([0], sites.Seen[^1].Sum);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(40)]
    public async Task Validate_StoredCountsAndGroups_HaveNoSmallCell(int minRows)
    {
        var sites = Trial.In(Folder);

        var result = await sites.AskAsync($"{Risk} | min-rows={minRows}");

        double[] rows = result.Column("calibration", "n");
        double[] events = result.Column("calibration", "events");
        Assert.All(events.Concat(rows.Zip(events, (n, e) => n - e)), cell => Assert.True(cell == 0 || cell >= minRows));
        Assert.InRange(rows.Length, 2, 9);

        // The rounds of the histogram count below seventeen points of each stretch, and store twice the counts that they keep.
        var histogram = StudyState
            .In(sites.Seen[^1].State.Content)
            .Sums.Where((sum, i) => sum.Length % 17 == 0 && sites.Seen[i].Sum.Length == sum.Length);
        long[] edges = [0, .. histogram.SelectMany(sum => sum).Select(value => (long)value / 2).Where(below => below > 0).Order(), 450];
        Assert.Equal((int)result.Details["bins"]!, edges.Length - 1);
        Assert.All(edges.Zip(edges.Skip(1)), bin => Assert.InRange(bin.Second - bin.First, minRows, 3 * minRows));
    }

    [Fact]
    public async Task Validate_TablesWithAnotherSchema_AreMatchedByName()
    {
        var sites = Trial.In(Folder);
        string job = $"validate | fitted={await FitAsync(sites, "regression | formula=died ~ stage + age + arm")} | level=audited";
        var before = await sites.AskAsync(job);
        string schema = """
            {"fields": [{"name": "died", "type": "integer", "constraints": {"minimum": 0, "maximum": 1}},
              {"name": "years", "type": "number"}, {"name": "stage", "type": "string", "categories": ["III", "I", "II"]},
              {"name": "arm", "type": "string", "categories": ["b", "a"]}]}
            """;
        string header = "id,arm,stage,years,marker,w,entry,time,died,exit,visits,score";
        var others = new Hospitals(Folder, schema, [.. sites.Rows.Select(rows => rows.Prepend(header).ToArray())]) { KeepsBooks = false };

        var after = await others.AskAsync($"{job} | derive=age = years");

        Assert.Equal(before.Column("measures", "estimate"), after.Column("measures", "estimate"));
        Assert.Contains(
            "needs this column",
            (await Assert.ThrowsAnyAsync<FormatException>(() => others.AskAsync(job))).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Validate_ACategoryThatTheModelLacks_IsRefusedUntilItsRowsAreLeftOut()
    {
        var sites = Trial.In(Folder);
        string job = $"validate | fitted={await FitAsync(sites, "regression | formula=died ~ stage + age")} | level=audited";
        string schema = """
            {"fields": [{"name": "died", "type": "integer", "constraints": {"minimum": 0, "maximum": 1}},
              {"name": "age", "type": "number"}, {"name": "stage", "type": "string", "categories": ["I", "II", "3"]}]}
            """;
        string header = "id,arm,stage,age,marker,w,entry,time,died,exit,visits,score";
        var tables = sites.Rows.Select(rows => rows.Select(row => row.Replace(",III,", ",3,", StringComparison.Ordinal)).Prepend(header));
        var others = new Hospitals(Folder, schema, [.. tables.Select(rows => rows.ToArray())]) { KeepsBooks = false };

        var refusal = await Assert.ThrowsAnyAsync<FormatException>(() => others.AskAsync(job));
        var result = await others.AskAsync($"{job} | where=stage != '3'");

        Assert.Contains("does not know '3' of 'stage'", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(result.Diagnostics);
        Assert.Equal(sites.Rows.Sum(rows => rows.Count(row => row.Split(',')[2] != "III")), (long)result.Details["rows"]!);
    }

    [Fact]
    public async Task Validate_InAPlan_ShowsOwnersTheModelAndNeedsTheirApproval()
    {
        var sites = new PlannedSites(Folder);
        string model = await FitAsync(sites.Hospitals, "regression | formula=y ~ age + sex");
        string plan = $$"""
            sites: [north, east, south, west]
            fitted: '{{model}}'
            questions:
              external: {task: validate}
              folded: {task: validate, formula: y ~ age, folds: 3}
              table: {task: table-one, columns: age}
            """;

        Assert.Contains("not approved", await sites.RefusalAsync(plan), StringComparison.Ordinal);
        Assert.Contains(sites.Request(plan, 0).Details, line =>
            line.Contains("'external': Validation of the fitted formula", StringComparison.Ordinal)
        );
        sites.Decide(plan);
        var result = await sites.RunAsync(plan);

        Assert.Equal(["3 of 3 questions answered."], result.Notes);
        Assert.Equal(1, result.Column("external-measures", "estimate")[^1], 1e-9);
        Assert.Equal(2, OwnValidation.Read(sites.Hospitals.SourceOf(2).Book).Count);
        Assert.Contains("result-folded-model.json", RunResults.FilesOf("study", result).Select(file => file.Name));

        // Another model is another plan.
        await FitAsync(sites.Hospitals, "regression | formula=y ~ age + sex | where=age > 30");
        Assert.Contains("not approved", await sites.RefusalAsync(plan), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_AScoreThatSeparates_HasAnAucButNoSlope()
    {
        var result = await Trial
            .In(Folder)
            .AskAsync("validate | score=died * 3 + age / 100 - 2 | score-type=link | outcome=died | level=audited");

        Assert.Equal(1, result.Column("measures", "estimate")[0], 0.002);
        Assert.Equal(double.NaN, result.Column("measures", "estimate")[2]);
        Assert.Contains("slope is undefined", Assert.Single(result.Diagnostics.WarningTexts()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_ACoxModelOnItsOwnRows_ExpectsAllEvents()
    {
        var sites = Trial.In(Folder);

        var result = await sites.AskAsync(
            $"validate | fitted={await FitAsync(sites, "cox | formula=Surv(time, died) ~ arm")} | level=audited"
        );

        AssertClose(result.Column("calibration", "observed"), result.Column("calibration", "predicted"));
        Assert.Equal(2, result.Column("calibration", "n").Length);
    }

    [Theory]
    [InlineData("score=(age == 99) * 0.5 | outcome=died", "too few rows differ from the rest in '(age == 99) * 0.5'")]
    [InlineData("score=(age == 99) * 1e4 + w | outcome=score", "one row dominates")]
    [InlineData("score=age / 100 | outcome=age == 99", "too few rows differ from the rest in 'age == 99'")]
    [InlineData("score=age | outcome=died", "not always a probability")]
    [InlineData("score=age * 9 | score-type=link | outcome=visits | family=poisson", "too large to sum")]
    [InlineData("formula=died ~ I(age < 34)", "in one of 5 folds, 'I(age < 34)' would rest on too few rows")]
    [InlineData("formula=age < 34 ~ time", "in one of 5 folds, 'age < 34' would rest on too few rows")]
    public async Task Validate_FewRowsBehindASum_IsRefused(string question, string reason) =>
        Assert.Contains(reason, await Trial.In(Folder).RefusalAsync($"validate | {question} | level=audited"), StringComparison.Ordinal);

    [Theory]
    [InlineData("formula=died ~ age + (1|w)", "not cross-validated")]
    [InlineData("formula=score ~ age + strata(site)", "predicts no number")]
    [InlineData("score=age | score-type=points | outcome=score", "points rank the risk")]
    [InlineData("score=age | outcome=Surv(time, died) | family=poisson", "must not be Surv")]
    [InlineData("score=age | outcome=died | propensity=arm ~ age", "does not apply")]
    public async Task Create_AMalformedValidation_SaysWhy(string question, string reason)
    {
        var error = await Assert.ThrowsAnyAsync<FormatException>(() => Trial.In(Folder).AskAsync($"validate | {question} | level=audited"));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private async Task<string> FitAsync(Hospitals sites, string job) =>
        Folder.Write("fitted.json", (await sites.AskAsync($"{job} | level=audited")).Model);
}
