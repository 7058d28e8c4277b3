using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Studies;

namespace DemoFl.Analytics.Tests.Truth;

/// <summary>An interval covers the known truth, or the result warns. <c>scripts/differential truth</c> makes more draws.</summary>
[Slow]
public sealed class TruthTests(ITestOutputHelper output)
{
    internal const string Deaths = "Surv(weeks, died) ~ treated";
    internal const string BySeverity = "treated ~ severe";
    internal const string WeightsBySite = "treated ~ severe + strata(site)";
    private const double Never = double.NegativeInfinity;

    internal static readonly Population Alike = new(-0.5, new(200), new(400), new(600));
    internal static readonly Population Prescribing = new(0, new(500, 0.2, 1.1, 0), new(500, 0.8, -1.7, 0), new(500, 0.8, -1.7, 0));
    internal static readonly Population Slopes = new(0, new(400, Level: -1.5, Slope: 3, Risk: 1), new(400, Slope: 0), new(400, Slope: 0));
    internal static readonly Population OneArm = new(-0.5, new(300), new(300), new(300), new(300, Level: Never, Risk: 1));
    internal static readonly Population External = new(-0.5, new(300, 0.35, -Never), new(400, 0.6, Never), new(500, 0.6, Never));
    internal static readonly Population Risks = new(-0.5, new(250, 0.3, 0.5, Risk: -0.6), new(400), new(550, 0.7, -1.5, Risk: 0.6));
    internal static readonly Population FollowUp = new(-0.5, new(500, Risk: 1, Weeks: 25), new(300), new(400, Risk: -0.5));
    private static readonly Population MildLevels = new(0, new(300, 0.35, 0.2), new(400), new(500, 0.65, -1.2));
    private static readonly Population MildSlopes = new(0, new(400, Slope: 1.4, Risk: 0.5), new(400), new(400, Slope: 0.6));
    private static readonly Population MildRisks = new(-0.5, new(400, Level: 0, Risk: -0.1), new(400), new(400, Level: -1, Risk: 0.1));
    private static readonly Population Twelve = new(
        -0.5,
        [
            .. Enumerable
                .Range(0, 12)
                .Select(i => new SiteDesign(25 + (15 * i), 0.25 + (0.04 * i), 0.4 - (0.15 * i), 1, i % 3 * 0.4, 100 - (5 * i))),
        ]
    );

    private static readonly Dictionary<string, Design> Designs = new()
    {
        ["like sites: weighted Cox"] = WeightedCox(Alike),
        ["like sites: pooled regression"] = Linear(Alike, "treated + severe"),
        ["like sites: weighted curve"] = Curve(Alike, BySeverity),
        ["prescribing levels: weighted Cox"] = WeightedCox(Prescribing),
        ["mild levels: weighted Cox"] = WeightedCox(MildLevels),
        ["prescribing slopes: weighted Cox"] = WeightedCox(Slopes) with { MayWarn = true },
        ["mild slopes: weighted Cox"] = WeightedCox(MildSlopes) with { MayWarn = true },
        ["twelve unlike sites: weighted Cox"] = WeightedCox(Twelve),
        ["twelve unlike sites: adjusted Cox"] = new(Twelve, Population.Question("cox", $"{Deaths} + severe"), Twelve.Effect),
        ["one arm at a site: stratified regression"] = Linear(OneArm, "treated + strata(site)", BySeverity),
        ["baseline risks: pooled regression"] = Linear(Risks, "treated + severe") with { MayWarn = true },
        ["mild risks: pooled regression"] = Linear(MildRisks, "treated + severe") with { MayWarn = true },
        ["baseline risks: curve, pooled weights"] = Curve(Risks, BySeverity) with { MayWarn = true },
        ["baseline risks: curve, weights by site"] = Curve(Risks, WeightsBySite),
        ["external controls: hazard ratio"] = new(
            External,
            Population.Question("survival", Deaths, BySeverity) with
            {
                HazardRatio = true,
            },
            External.MarginalLogRatio(withinSites: false)
        ),
        ["baseline risks: incidence, weights by site"] = new(
            Risks,
            Population.Question("survival", Deaths, WeightsBySite) with
            {
                Competing = "transplant",
                Times = "80",
            },
            Risks.TreatedRisk(80, withTransplants: true),
            "times"
        ),
        ["follow-up: weighted curve"] = Curve(FollowUp, BySeverity) with { MayWarn = true },
    };

    public static TheoryData<string> Names => [.. Designs.Keys];

    private static int Draws => int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_DRAWS"), out int asked) ? asked : 10;

    [Theory]
    [MemberData(nameof(Names))]
    public void Ask_DrawnTrials_CoverTheTruthOrWarn(string name)
    {
        var (silent, flagged) = Count(name, Designs[name]);

        // A few draws cannot show a share of a tenth.
        Assert.InRange(silent, 0, Math.Max(2, Draws / 10));
        Assert.InRange(flagged, 0, Designs[name].MayWarn ? Draws : Math.Max(1, Draws / 20));
    }

    /// <summary>The negative control: no result can warn of an omitted confounder, so the count must show the bias.</summary>
    [Fact]
    public void Ask_WithoutTheConfounder_MissesTheTruthInSilence() =>
        Assert.InRange(Count("like sites: unadjusted regression", Linear(Alike, "treated")).Silent, Draws / 2, Draws);

    private static Design WeightedCox(Population sites) =>
        new(sites, Population.Question("cox", Deaths, BySeverity), sites.MarginalLogRatio(withinSites: true));

    private static Design Linear(Population sites, string terms, string? propensity = null) =>
        new(sites, Population.Question("glm", $"score ~ {terms}", propensity), sites.Effect);

    private static Design Curve(Population sites, string propensity) =>
        new(sites, Population.Question("survival", Deaths, propensity) with { Times = "80" }, 1 - sites.TreatedRisk(80, false), "times");

    /// <summary>The draws that miss the truth without a warning, and those that are warned of.</summary>
    private (int Silent, int Flagged) Count(string name, Design design)
    {
        int covered = 0;
        int warned = 0;
        int refused = 0;
        int silent = 0;
        for (int seed = 0; seed < Draws; seed++)
        {
            if (StudyEngine.Run(design.Question, design.Sites.Draw(seed)).Result is not { } result)
            {
                refused++;
                continue;
            }

            var rows = result.Tables.Single(table => table.Name == design.Table).Rows.ToList();
            int row =
                design.Table == "times" ? rows.Count / 2 : rows.FindIndex(r => $"{r[0]}".StartsWith("treated", StringComparison.Ordinal));
            bool covers =
                result.Column(design.Table, "low")[row] <= design.Truth && design.Truth <= result.Column(design.Table, "high")[row];

            bool warns = result.Diagnostics.Any(found => found.IsWarning);
            covered += covers ? 1 : 0;
            warned += warns ? 1 : 0;
            silent += covers || warns ? 0 : 1;
        }

        output.WriteLine($"{name}: {covered} covered, {warned} warned, {refused} refused, {silent} missed in silence");
        Assert.Equal(0, refused);
        return (silent, warned);
    }

    private sealed record Design(Population Sites, StudyQuestion Question, double Truth, string Table = "coefficients")
    {
        /// <summary>Whether the question's model is wrong for these sites.</summary>
        public bool MayWarn { get; init; }
    }
}
