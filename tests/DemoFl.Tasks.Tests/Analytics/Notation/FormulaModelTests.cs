using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Notation;

/// <summary>Columns of 0 and 1, effects by stratum, events of trials and weights of 0 give R's models, with no small cell.</summary>
[Slow]
public sealed class FormulaModelTests : InMemoryFolderTests
{
    private const string Trials = "cbind(events, trials - events)";
    private const string Binomial = "regression | family=binomial | formula=";

    /// <summary>Each question with its call of formulas.R.</summary>
    private static readonly (string Job, string Call)[] Models =
    [
        ("regression | formula=y ~ treated + treated:age", "figures(lm(y ~ treated + treated:age, rows))"),
        ("regression | formula=y ~ treated + treated:dose", "figures(lm(y ~ treated + treated:dose, rows))"),
        ("regression | formula=y ~ 0 + treated + arm", "figures(lm(y ~ 0 + treated + arm, rows))"),
        ("regression | formula=y ~ t + t:age | derive=t = treated", "figures(lm(y ~ treated + treated:age, rows))"),
        ("regression | formula=y ~ x + arm | weights=w", "figures(lm(y ~ x + arm, rows, weights = w))"),
        ("regression | formula=y ~ x | weights=w | where=age > 40", "figures(lm(y ~ x, rows, age > 40, w))"),
        ("regression | formula=flag ~ x | weights=n", "figures(logistic(flag ~ x, weights = n))"),
        ("regression | formula=events ~ x | weights=w | family=poisson", "figures(glm(events ~ x, poisson, rows, w, epsilon = 1e-13))"),
        ($"{Binomial}{Trials} ~ x + arm", $"figures(logistic({Trials} ~ x + arm))"),
        ($"{Binomial}{Trials} ~ x + offset(age / 100) | weights=w", $"figures(logistic({Trials} ~ x + offset(age / 100), weights = w))"),
        ($"{Binomial}{Trials} ~ x + strata(site)", $"figures(logistic({Trials} ~ 0 + factor(site) + x))"),
        ($"{Binomial}cbind(treated, 1 - treated) ~ x", "figures(logistic(cbind(treated, 1 - treated) ~ x))"),
        ($"{Binomial}events / trials ~ x | weights=trials", "figures(logistic(events / trials ~ x, weights = trials))"),
        ("regression | formula=y ~ x * strata(sex)", "figures(lm(y ~ 0 + interaction(site, sex) + x + I(x * (sex == 'm')), rows))"),
        Cox("arm * strata(sex)"),
        Cox("x:strata(smoker)"),
        Cox("treated:strata(arm) + age"),
        Cox("x * strata(arm) + strata(sex)"),
        Cox("x * strata(interaction(sex, smoker))"),
        (
            "cox | formula=Surv(time, flag) ~ x | weights=w | robust=true",
            "estimates(coxph(Surv(time, flag) ~ x + strata(site), rows, w, w > 0, eps = 1e-11))"
        ),
    ];

    private Hospitals Sites => field ??= FormulaTable.In(Folder, rows: 150);

    [RPackagesFact("survival", "jsonlite")]
    public async Task Ask_AtAudited_EqualsR()
    {
        double[][] ofR = await FormulaTable.EvaluateInRAsync<double[]>(Folder, Sites, Models.Select(model => model.Call));

        await Assert.AllAsync(Models.Zip(ofR), async pair =>
        {
            var result = await AskAsync(pair.First.Job);

            PredictionTests.AssertClose(pair.Second, FiguresOf(result));
            Assert.DoesNotContain(result.Diagnostics, found => found.Code is "notation-read-otherwise" or "values-undefined");
        });
    }

    [Theory]
    [InlineData("regression | formula=y ~ treated + treated:dose")]
    [InlineData("regression | formula=y ~ x | weights=v | derive=v = w")]
    [InlineData($"{Binomial}cbind(hits, misses) ~ x | derive=hits = events; misses = trials - events")]
    [InlineData("cox | formula=Surv(time, flag) ~ arm * strata(sex)")]
    public async Task Ask_AtStrict_EqualsAudited(string job)
    {
        if (job.Contains("derive", StringComparison.Ordinal))
        {
            await ApproveCohortAsync(job);
        }

        Assert.Equal(FiguresOf(await AskAsync(job)), FiguresOf(await Sites.AskAsync(job)));
    }

    [Fact]
    public async Task Ask_TrialsAtStrictWithoutDerive_NamesTheWholeRemedy()
    {
        var refusal = await Assert.ThrowsAnyAsync<FormatException>(() => Sites.AskAsync($"{Binomial}{Trials} ~ x"));

        Assert.Contains(
            "\"hits = events; misses = trials - events\" and write cbind(hits, misses)",
            refusal.Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>Fewer than ten rows have an x above 2.92.</summary>
    [Theory]
    [InlineData("regression | formula=y ~ 1 | weights=ifelse(x > 2.92, 1, 0)", "too few rows")]
    [InlineData("regression | formula=y ~ treated | weights=ifelse(treated == 0 or x > 2.92, 1, 0)", "lacks two categories")]
    [InlineData($"{Binomial}cbind(events * (x > 2.92), trials * (x > 2.92)) ~ 1", "too few rows")]
    [InlineData($"{Binomial}cbind(events * (x > 2.92), trials) ~ 1", "too few rows")]
    [InlineData("regression | formula=y ~ treated + treated:I(dose * (x > 2.92))", "too few rows")]
    [InlineData("regression | formula=y ~ treated * I(dose + (x > 2.92))", "too few rows")]
    [InlineData("cox | formula=Surv(time, flag) ~ arm * strata(sex) | where=sex == 'f' or arm != 'a' or x > 2.5", "too few rows")]
    [InlineData($"{Binomial}cbind(events, events - trials) ~ x", "negative or fractional")]
    [InlineData($"{Binomial}events ~ x | weights=w", "write counts as cbind")]
    [InlineData("regression | formula=y ~ x | weights=w - 1", "negative in some rows")]
    public async Task Ask_TooFewRowsWithWeightOrInvalidCounts_IsRefused(string job, string cause) =>
        Assert.Contains(cause, await Sites.RefusalAsync($"{job} | level=audited"), StringComparison.Ordinal);

    [Theory]
    [InlineData("y ~ relevel(ward, ref = 'west')", "choose a frequent category", "y ~ relevel(ward, ref = 'south')")]
    [InlineData("y ~ treated + factor(treated):x", "write it alike", "y ~ factor(treated) + factor(treated):x")]
    [InlineData("y ~ (x + strata(sex)) * arm", "a term of its own", "y ~ x * arm + arm * strata(sex)")]
    [InlineData("y ~ x + arm - (arm - 1)", "outside the parentheses", "y ~ x + arm - arm + 1")]
    [InlineData("y ~ x + offset(age) + offset(age)", "write it once", "y ~ x + offset(age)")]
    public async Task Ask_FormulaThatRReadsOtherwise_IsRefusedWithARemedy(string formula, string cause, string remedy)
    {
        Assert.Contains(cause, await Sites.RefusalAsync($"regression | formula={formula} | level=audited"), StringComparison.Ordinal);
        Assert.NotEmpty(FiguresOf(await AskAsync($"regression | formula={remedy}")));
    }

    [Fact]
    public async Task Ask_RandomSiteBesideAColumnOfThatName_IsRefusedAndTheRemedyGroupsByTheColumn()
    {
        const string Schema = """{"fields": [{"name": "y", "type": "number"}, {"name": "site", "type": "integer"}]}""";
        var sites = new Hospitals(Folder, Schema, [Table(0), Table(1), Table(2)]) { KeepsBooks = false };
        var question = new StudyQuestion(GlmAnalysis.Name, Schema, IsStrict: false, MinRows: 10)
        {
            Formula = "y ~ 1 + (1 | site)",
            IsApproved = true,
        };

        string misreading = Assert.Single(new GlmAnalysis(question).Formula.Misreadings);
        var result = await sites.AskAsync("regression | level=audited | derive=centre = site | formula=y ~ 1 + (1|site:centre)");

        Assert.Contains("add centre = site to derive and write (1 | site:centre)", misreading, StringComparison.Ordinal);
        Assert.Equal(36, (long)result.Details["groups"]!);

        static string[] Table(int owner) =>
            ["y,site", .. Enumerable.Range(0, 60).Select(row => $"{(row * row % 17) + (row % 12 * 3)},{(owner * 12) + (row % 12)}")];
    }

    [Fact]
    public async Task Predict_AFormulaWithTheCodingOfRelease8_KeepsItsColumns()
    {
        var asFactor = await AskAsync("regression | formula=y ~ factor(treated) + factor(treated):age");

        // Release 8 read a column of 0 and 1 as a factor.
        var stored = asFactor with { Model = asFactor.Model.Replace("factor(treated)", "treated", StringComparison.Ordinal) };

        Assert.NotEqual(asFactor.Model, stored.Model);
        Assert.Equal(PredictionsOf(asFactor), PredictionsOf(stored));
    }

    [Fact]
    public async Task Ask_WeightsAndAFilter_TheFlowNamesZeros()
    {
        const string Job = "regression | formula=y ~ x | weights=age | where=x > 0";
        Sites.IsAudited = true;

        Assert.Contains("age != 0", (await AskAsync(Job)).ToPage(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(99, true, null)]
    [InlineData(100, true, "more than 100 coefficients, counting the intercept")]
    [InlineData(101, false, "at most 100 coefficients")]
    public async Task Ask_ManyColumns_IsFittedUpTo100Coefficients(int terms, bool isListed, string? cause)
    {
        string[] names = [.. Enumerable.Range(0, 103).Select(column => $"v{column}")];
        string fields = string.Join(", ", names.Select(name => $$"""{"name": "{{name}}", "type": "integer"}"""));
        var random = new Random(2);
        var sites = new Hospitals(Folder, $$"""{"fields": [{{fields}}]}""", [Table(), Table(), Table()]) { KeepsBooks = false };
        string right = isListed ? string.Join(" + ", names[..terms]) : string.Join(" - ", names[terms..^1].Prepend("."));
        string job = $"regression | level=audited | formula=v102 ~ {right}";

        if (cause is null)
        {
            Assert.Equal(terms + 1, (await sites.AskAsync(job)).Column("coefficients", "coefficient").Length);
            Assert.NotNull(JobFactory.Make(sites.ValuesOf("regression | level=audited | formula=v102 ~ . - v0 - v1 - v2")));
        }
        else
        {
            Assert.Contains(cause, (await Assert.ThrowsAnyAsync<Exception>(() => sites.AskAsync(job))).Message, StringComparison.Ordinal);
        }

        string[] Table() => [string.Join(',', names), .. Enumerable.Range(0, 340).Select(_ => Row())];
        string Row() => string.Join(',', names.Select(_ => random.Next(20, 80)));
    }

    private static (string Job, string Call) Cox(string terms) =>
        ($"cox | formula=Surv(time, flag) ~ {terms}", $"estimates(coxph(Surv(time, flag) ~ {terms} + strata(site), rows, eps = 1e-11))");

    /// <summary>As formulas.R lists them.</summary>
    private static double[] FiguresOf(TaskResult result)
    {
        string[] ofFit = result.Details["deviance"] is null ? [] : ["deviance", "aic"];
        string[] counts = ofFit is [] ? [] : ["freedom", "rows"];
        return
        [
            .. result.Column("coefficients", "coefficient"),
            .. result.Column("coefficients", "std. error"),
            .. ofFit.Select(name => (double)result.Details[name]!),
            .. counts.Select(name => (double)(long)result.Details[name]!),
        ];
    }

    private double[] PredictionsOf(TaskResult result)
    {
        var (model, rows) = PredictionTests.Open(result, Folder.Write("new.csv", "treated,age\n0,40\n1,70\n"));
        return Array.ConvertAll(rows, row => model.PredictorAt(row));
    }

    private Task<TaskResult> AskAsync(string job) => Sites.AskAsync($"{job} | level=audited");

    private async Task ApproveCohortAsync(string job)
    {
        Sites.KeepsBooks = true;
        foreach (int site in Enumerable.Range(0, Sites.Rows.Count))
        {
            Assert.Contains("must approve", await Sites.RefusalAsync(job), StringComparison.Ordinal);
            var approvals = OwnerFiles.Beside(Sites.SourceOf(site).Book);
            approvals.Decide(approvals.OfKind(AskKind.Cohort).Single(), RequestState.Approved);
        }
    }
}
