using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;
using DemoFl.Diagnostics;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Strata, random intercepts and propensity weights keep a site's own numbers at the site, and say what they cannot do.</summary>
[Slow]
public sealed class GroupedModelTests : InMemoryFolderTests
{
    /// <summary>Each patient has several visits.</summary>
    private const string AsIndependent = "level=audited | independent-rows=true";

    private Hospitals Sites => field ??= Trial.VisitsIn(Folder);

    [Fact]
    public async Task Strata_AfterASiteShiftsItsOutcomes_StoresTheSameSlopeSums()
    {
        const string Question = $"regression | formula=pain ~ arm + week + strata(site) | {AsIndependent}";
        double[] before = await StoredAsync(Question);

        // The pooled mean stays, so only the two sites' intercepts change.
        Shift(0, Sites.Rows[1].Count);
        Shift(1, -Sites.Rows[0].Count);

        Assert.Equal(before, await StoredAsync(Question), (a, b) => Math.Abs(a - b) <= 1e-6 * Math.Max(1, Math.Abs(a)));
        Assert.Empty(before.Intersect(Sites.Rows.Select(rows => (double)rows.Count)));

        void Shift(int site, int by) =>
            Sites.Rows[site] = Sites
                .Rows[site]
                .ConvertAll(row =>
                {
                    string[] cells = row.Split(',');
                    cells[4] = $"{decimal.Parse(cells[4], System.Globalization.CultureInfo.InvariantCulture) + by}";
                    return string.Join(',', cells);
                });
    }

    [Theory]
    [InlineData("regression | formula=fell ~ arm + strata(site) | where=centre > 0", "fewer than 3 sites")]
    [InlineData("regression | formula=fell ~ arm + strata(site) | parties=4 | k-min=4", "fewer than 4 sites")]
    [InlineData("regression | formula=pain ~ centre + arm + strata(site)", "'centre' is constant within each site")]
    [InlineData("regression | formula=pain ~ arm + (1|patient) | where=week == 1", "has one row")]
    [InlineData("regression | formula=pain ~ arm + cluster(patient) | min-rows=100", "counting each 'patient' once")]
    [InlineData("regression | formula=pain ~ ns(week, [0, 7.5, 8.5, 9])", "use fewer knots")]
    [InlineData("survival | formula=Surv(week, fell) ~ arm | hazard-ratio=true", "one row for each person")]
    [InlineData("cox | formula=Surv(week, pain / 10, fell) ~ arm", "is not always before")]
    public async Task Ask_WithoutEnoughToCompare_IsRefused(string question, string reason) =>
        Assert.Contains(reason, await Sites.RefusalAsync($"{question} | {AsIndependent}"), StringComparison.Ordinal);

    [Theory]
    [InlineData("regression | formula=pain ~ arm + (1|site) | level=audited", "ask in a plan")]
    [InlineData("regression | formula=pain ~ arm + (week|patient)", "only intercepts")]
    [InlineData("regression | formula=pain ~ arm + (1 + week|patient)", "only intercepts")]
    [InlineData("regression | formula=pain ~ arm + cluster(site)", "use strata(site)")]
    [InlineData("regression | formula=pain ~ ns(week, df = 3) | level=audited", "list 3 to 20 ascending knots")]
    [InlineData("regression | formula=pain ~ ns(week, [1, 4, 8])", "ask in a plan")]
    [InlineData("regression | formula=pain ~ arm | propensity=arm ~ week", "ask in a plan")]
    [InlineData("regression | formula=pain ~ arm | max-weight=10", "set propensity")]
    public async Task Create_AnUnsupportedModel_SaysWhy(string question, string reason) =>
        Assert.Contains(
            reason,
            (await Assert.ThrowsAnyAsync<FormatException>(() => Sites.AskAsync(question))).Message,
            StringComparison.Ordinal
        );

    /// <summary>Each number of visits is that of 11 to 21 patients, and the third site has only one patient with a single visit.</summary>
    [Theory]
    [InlineData("regression | formula=pain ~ arm + week + (1|patient)", "could expose a row at this site")]
    [InlineData("regression | formula=pain ~ arm + (1|patient) | min-rows=12", "few groups of 'patient' have some number of rows")]
    [InlineData("regression | formula=pain ~ arm + week + cluster(patient)", null)]
    [InlineData("regression | formula=fell ~ arm + week + strata(site) | parties=4 | independent-rows=true", null)]
    public async Task Ask_AtStrict_EqualsAuditedOnceApproved(string question, string? objection)
    {
        // The column patient looks like an identifier, so owners must accept its use.
        var schema = Tables.TableSchema.Read(Sites.ValuesOf(question).Schema);
        Sites.Rows.Index().ToList().ForEach(site => AcceptedReadings.Add(Sites.SourceOf(site.Index), schema, [0]));
        if (objection is not null)
        {
            Assert.Contains(objection, await Sites.RefusalAsync(question), StringComparison.Ordinal);
            foreach (var requests in Sites.Rows.Select((_, site) => Sites.SourceOf(site).Approvals))
            {
                await Record.ExceptionAsync(() => Sites.AskAsync(question));
                requests.All.ToList().ForEach(request => requests.Decide(request, RequestState.Approved));
            }
        }

        Assert.Equal(
            (await Sites.AskAsync($"{question} | level=audited")).Column("coefficients", "std. error"),
            (await Sites.AskAsync(question)).Column("coefficients", "std. error")
        );
    }

    [Theory]
    [InlineData("formula=noise ~ week + (1|patient)")]
    [InlineData("formula=I(noise > 0) ~ week + (1|patient)")]
    public async Task RandomIntercept_GroupsThatDoNotDiffer_WarnsOfAZeroVariance(string model) =>
        Assert.Contains(
            "estimated as 0",
            Assert.Single((await Sites.AskAsync($"regression | {model} | level=audited")).Diagnostics.WarningTexts()),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("formula=pain ~ arm", true)]
    [InlineData("formula=pain ~ arm + strata(site)", false)]
    public async Task Regression_WithoutStrata_SaysSo(string model, bool isUnadjusted)
    {
        var result = await Sites.AskAsync($"regression | {model} | independent-rows=true");

        Assert.Equal(isUnadjusted, result.Notes.Contains(SiteStrata.Unadjusted));
    }

    [Fact]
    public async Task Strata_ANumericColumnNamedSite_DividesEachOwner()
    {
        var plain = await Sites.AskAsync($"regression | formula=pain ~ arm + strata(I(week > 3)) | {AsIndependent}");
        var named = await Sites.AskAsync(
            $"regression | formula=pain ~ arm + strata(site) | derive=site = 7 * (week > 3) | {AsIndependent}"
        );

        Assert.Equal(plain.Column("coefficients", "p"), named.Column("coefficients", "p"));
    }

    /// <summary>A full first step would end at a standard deviation of 0, which is a saddle point. The value is glmer's.</summary>
    [Fact]
    public async Task RandomIntercept_GroupsThatDifferLittle_Converges()
    {
        const string Schema = """
            {"fields": [{"name": "patient", "type": "string"}, {"name": "week", "type": "integer"}, {"name": "calls", "type": "integer"}]}
            """;
        string[] table = ["patient,week,calls", .. Enumerable.Range(0, 80).Select(i => $"p{i / 4},{i % 3},{(i % 2) + (i / 4 % 3)}")];

        var result = await new Hospitals(Folder, Schema, [table, table, table]).AskAsync(
            "regression | formula=calls ~ week + (1|patient) | family=poisson | level=audited"
        );

        Assert.Equal(0.35465, result.Column("", "groupSd")[0], 1e-5);
    }

    /// <summary>Years are nearly collinear with their category's intercept, and the first site has one row of the second arm.</summary>
    [Fact]
    public async Task Heterogeneity_ASiteCannotEstimateOneSlope_StillTestsTheOther()
    {
        const string Schema = """
            {"fields": [{"name": "arm", "type": "string", "categories": ["a", "b"]}, {"name": "year", "type": "integer"},
              {"name": "pain", "type": "number"}]}
            """;
        static string[] Table(int treated) =>
            [
                "arm,year,pain",
                .. Enumerable.Range(0, 30 + treated).Select(i => $"{(i < 30 ? 'a' : 'b')},{2000 + (i * 7 % 40)},{i * i % 11}"),
            ];

        var result = await new Hospitals(Folder, Schema, [Table(1), Table(20), Table(30)]).AskAsync(
            "regression | formula=pain ~ arm / year + strata(site) | level=audited"
        );

        Assert.Equal([2], result.Column("heterogeneity", "df"));
    }

    /// <summary>The same six patients have both rare categories, whose counts add up to twelve.</summary>
    [Fact]
    public async Task Merge_CategoriesOfTheSameFewPatients_DoNotBecomeOneOfTheirOwn()
    {
        const string Schema = """
            {"fields": [{"name": "patient", "type": "string"}, {"name": "pain", "type": "number"},
              {"name": "drug", "type": "string", "categories": ["none", "oral", "patch", "spray"]}]}
            """;
        string[] drugs = ["patch", "spray", "patch", "spray", .. Enumerable.Range(0, 36).Select(i => i < 20 ? "none" : "oral")];
        string[] table = ["patient,pain,drug", .. drugs.Select((drug, i) => $"p{i / 2},{i * i % 11},{drug}")];

        var result = await new Hospitals(Folder, Schema, [table, table, table]).AskAsync(
            "regression | formula=pain ~ drug + cluster(patient) | level=audited"
        );

        Assert.Equal("""["oral","patch","spray"]""", result.Details["merged"]!["drug"]!["oral + patch + spray"]!.ToJsonString());
    }

    private async Task<double[]> StoredAsync(string question)
    {
        await Sites.AskAsync(question);
        return [.. StudyState.In(Sites.Seen[^1].State.Content).Sums.SelectMany(sums => sums)];
    }
}
