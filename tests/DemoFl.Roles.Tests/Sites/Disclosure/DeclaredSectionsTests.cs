using System.Text.RegularExpressions;
using DemoFl.Analytics;
using DemoFl.Cli.Tests.Hosts;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.Sharing;
using DemoFl.Trees;

namespace DemoFl.Sites.Tests.Disclosure;

/// <summary>
/// Every section of a revealed sum is named in its round's declaration. Each test lists a sum's sections, with the words that declare
/// them. A new or longer section fails it until it is listed here and declared.
/// </summary>
public sealed partial class DeclaredSectionsTests : FolderTests
{
    /// <summary>Stands for padding, or a flag that does not depend on the rows.</summary>
    private const string Constant = "";

    private const int Outputs = 2;

    [Fact]
    public void Declarations_OfExactSumsThatAreRevealed_HaveATestHere() =>
        Assert.Equal(
            "cox curves evaluate functions histogram regression statistics study survival table-one training trees validate".Split(' '),
            Declarations.All.Where(HasDataInItsSums).Select(d => d.Task).Distinct().Order()
        );

    [Fact]
    public void Functions_WordsOfAResult_AreDeclared()
    {
        var layout = ResultLayout.Of(new MapValue { ["n"] = ArrayValue.Of(0L), ["sum"] = ArrayValue.Of(0.0) }, maxRows: 1);
        AssertDeclared("functions", layout.Words, (1 + FixedPointWords.WordsFor(2), "exact totals"), (1, "lost precision"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Training_Counters_AreDeclared(bool isExact)
    {
        const int Tensors = 3;
        var details = new RoundDetails(RoundPurpose.Update, 1, 1, Tensors) { IsExact = isExact, Metrics = new(["auc"]) };
        var spec = new RoundSpec(default, default, default, default, default!, default!, [], 0, default, default) { Details = details };
        AssertDeclared(
            "training",
            spec.LaneCount,
            (1, "example count"),
            (1, "clipped values"),
            (3 + 1 + 3 + ExactSum.Words + (2 * ExactSum.Words), "metrics"),
            (1, "parties with validation data"),
            (1, "capped examples"),
            isExact ? (1 + (4 * Tensors), "magnitudes and overflows") : (Tensors, "clipped values")
        );
    }

    [Theory]
    [InlineData("died")]
    [InlineData("days")]
    public void Tables_PreparationAndEvaluation_AreDeclared(string target)
    {
        var task = JobOf(target, "model=linear").Table!;
        var preparation = new TablePreparation(task);
        int columns = preparation.Columns.Length;
        (int, string)[] moments = [(1, Constant), (columns * ColumnMoments.Words, "count, mean and standard deviation")];
        int screening = preparation.Columns.Sum(column => 1 + (column.Bounds is null ? PowerOfTwoBins.Count : 0));
        AssertDeclared("preparation-audited", preparation.Length, [.. moments, (columns, "non-zero values"), (screening, Constant)]);
        AssertDeclared(
            "preparation-strict",
            new TablePreparation(task, screensCategories: true).Length,
            [
                .. moments,
                (columns, "number of such sites"),
                (screening, "noisy counts of the other values"),
                (TargetCensus.LengthOf(task.Objective), "number of persons in each class"),
                (new CategoryScreen(task).Length, "each category's noisy count"),
            ]
        );

        (int, string)[] classes =
        [
            (1, "row count"),
            (2, "total loss and error"),
            (2, "owners' AUCs"),
            (2, "predicted and observed totals"),
            (Outputs * Outputs, "noisy confusion matrix"),
            (1, Constant),
        ];
        AssertDeclared("evaluation", new FederatedMetrics(task.Objective).Length, task.Objective.IsRegression ? Errors : classes);
    }

    /// <summary>Runs a job, because the sections of a tree round depend on its state.</summary>
    [Theory]
    [InlineData("died")]
    [InlineData("days")]
    public async Task Trees_EveryRound_IsDeclared(string target)
    {
        var job = JobOf(target, "task=trees", "rounds=2", "max-depth=2", "held-out=0.3");
        var table = Datasets.TableOf($"csv:{Folder.Write("t.csv", SampleJobs.Table)}", DatasetLimits.None);
        var party = new TreeParty(() => table);
        var federation = new DirectFederation(job.About) { Sites = new([party]), Reveal = AssertRoundIsDeclared };

        var last = await federation.FinishAsync(job.Begin!);

        Assert.Equal(2, TreeState.Of(last).Progress.Qualities[^1].Rounds);

        Task<RoundSum> AssertRoundIsDeclared(RoundOrder order, SubjectState state, RoundSum sum)
        {
            AssertDeclared(((SubjectOrder)order).Terms.Subject, order.Length, [.. SectionsOf(TreeState.Of(state))]);
            Assert.All(Enumerable.Range(0, Lanes.Count), lane => Assert.Equal(0, sum.Lanes!.SignedAt(lane)));
            return Task.FromResult(sum);
        }
    }

    [Fact]
    public void Evaluation_CountOfContributors_IsDeclared() =>
        AssertDeclared(
            "curves-strict",
            Analytics.Evaluations.ModelCensus.LengthOf(new([], ["dice"], HasCurves: true, 10, 1, "")),
            (3, "number of sites with each"),
            (3, "number of examples"),
            (2, Constant),
            (1, "only one class")
        );

    [Fact]
    public void Statistics_EveryKindOfSection_IsDeclared()
    {
        var words = new Dictionary<string, string>
        {
            ["counts"] =
                "Rows Values Levels Crossed Numbers Complete Incomplete Dropped ScreenedRows ScreenedField ScreenedCrossed "
                + "AnyIncomplete AnyMissing",
            ["persons"] = "Persons",
            ["sites with values"] = "EmptySites",
            ["moments"] = "Moments CompleteSum",
            ["cross products"] = "Products",
            ["large cells"] = "WithheldBins WithheldProducts",
        };

        Assert.Equal(Enum.GetNames<AnswerPart>().Order(), words.Values.SelectMany(parts => parts.Split(' ')).Order());
        AssertNames("statistics-strict", [.. words.Keys]);
        AssertNames("statistics-audited", [.. words.Keys.SkipLast(1)]);
    }

    /// <summary>A study's rounds are asked for in its code, so this lists every file that asks for one.</summary>
    [Fact]
    public void Studies_EveryFileThatAsksForASum_IsDeclared()
    {
        const string All = "table-one glm survival cox";
        var askers = new Dictionary<string, (string Subjects, string Words)>
        {
            ["StudyProcedure"] = (All, "sites with rows"),
            ["PooledSums"] = (All, Constant),
            ["LoggedWeights"] = (All, Constant),
            ["PooledCells"] = (All, "cell sizes"),
            ["RowCountRound"] = (All, "without follow-up"),
            ["RepeatedRows"] = ($"{All} regression validate", "persons"),
            ["UndefinedRows"] = (All, "left out"),
            ["MissingRows"] = (All, "incomplete rows by outcome and group"),
            ["RareCategories"] = (All, "cell sizes"),
            ["TableOne"] = ("table-one", "counts"),
            ["GroupMoments"] = ("table-one", "moments by group"),
            ["QuartileSearch"] = ("table-one", "between points of a grid"),
            ["ExactQuartileSearch"] = ("table-one", "between points of a grid"),
            ["CohortFlow"] = ($"{All} validate", "after each condition"),
            ["TargetRegression"] = ("regression", "X'WX"),
            ["DesignSupport"] = ("glm cox", "cell sizes"),
            ["GlmAnalysis"] = ("glm", "totals"),
            ["ModelAnalysis"] = ("glm cox", "at each step"),
            ["NewtonRounds"] = ("glm cox", "at each step"),
            ["Dominance"] = ("glm cox", "at each step"),
            ["SurvivalOutcome"] = ("survival cox", "cell sizes"),
            ["TimeGrid"] = ("survival", "cell sizes"),
            ["MergedEdges"] = ("survival", "cell sizes"),
            ["ExitCounts"] = ("survival", "events and censored rows"),
            ["PooledCurves"] = ("survival", "events and censored rows"),
            ["CoxAnalysis"] = ("cox", "strata"),
            ["SiteStrata"] = ("glm cox", "strata"),
            ["Heterogeneity"] = ("glm cox", "heterogeneity"),
            ["RandomIntercept"] = ("glm", "their number, sizes"),
            ["LinearMixedFit"] = ("glm", "at each step"),
            ["QuadratureFit"] = ("glm", "at each step"),
            ["ProportionalHazards"] = ("cox", "weighted by time"),
            ["PropensityFit"] = (All, "propensity"),
            ["IsolationTest"] = (All, "cell sizes"),
            ["InformingSites"] = ("glm survival cox validate", "inform each comparison"),
            ["CurveHazardRatio"] = ("survival", "inform each comparison"),
            ["SiteBalance"] = (All, "balance within sites"),
            ["SiteDifferences"] = ("glm survival", "whether sites differ"),
            ["LogRankTest"] = ("survival", "log-rank sums"),
            ["CrossCells"] = ("glm cox", "cell sizes"),
            ["ValidationAnalysis"] = ("validate", "sites with rows"),
            ["ValidatedOutcome"] = ("validate", "cell sizes"),
            ["CurveAnalysis"] = ("curves", "cell sizes"),
            ["ScoreBins"] = ("validate curves", "histogram of the scores"),
            ["RiskGroups"] = ("validate curves", "up to ten groups"),
            ["RocArea"] = ("validate curves", "sums of ranks"),
            ["Concordance"] = ("validate", "pairs"),
            ["ScoreMeasures"] = ("validate", "errors"),
            ["Summation"] = ("validate curves", "calibration fits"),
            ["CrossValidation"] = ("validate", "for each fold"),
            ["ColumnSurvey"] = ("glm cox", "the rows that have each column"),
            ["ColumnScales"] = ("glm cox", "means of the sites' quantiles"),
            ["OutcomeModels"] = ("glm cox", "for the imputation models"),
            ["ChainDesign"] = ("glm cox", "the moments"),
            ["ChainRounds"] = ("glm cox", "for the imputation models"),
            ["SharedRounds"] = ("glm cox", "these sums for each"),
            ["NegativeBinomialShape"] = ("glm", "for a dispersion"),
            ["FollowUpPeriods"] = ("cox", "by period"),
            ["StandardisedRisks"] = ("cox", "the rows' influences"),
        };
        var files = Directory
            .EnumerateFiles(Path.Combine(Repository.Root, "src", "Tasks", "DemoFl.Analytics"), "*.cs", SearchOption.AllDirectories)
            .Where(file => AsksForASum().IsMatch(File.ReadAllText(file)));

        Assert.Equal(askers.Keys.Order(), files.Select(Path.GetFileNameWithoutExtension).Order());
        foreach (var (subjects, words) in askers.Values)
        {
            Array.ForEach(subjects.Split(' '), subject => AssertNames($"{subject}-audited", words));
            Array.ForEach([.. subjects.Split(' ').Except(["validate"])], subject => AssertNames($"{subject}-strict", words));
        }
    }

    private static (int, string)[] Errors =>
        [(ColumnMoments.Words, "target's mean and variance"), (2 * ExactSum.Words, "total loss and error")];

    private static IEnumerable<(int Length, string Words)> SectionsOf(TreeState state)
    {
        var progress = state.Progress;
        bool isNumber = progress.Task.Objective.IsRegression;
        if (progress.Stage != TreeStage.Level)
        {
            bool isFirst = progress.Stage == TreeStage.Spread;
            int cells = isFirst ? progress.Features.Count(f => !f.HasLevels) * FloatOrder.Powers : progress.Grids.Sum(g => g?.Length ?? 0);
            return
            [
                (1, "row count"),
                (cells, "histograms of numeric columns"),
                isNumber
                    ? (isFirst ? FloatOrder.Powers : 2, "rough histogram, sum and sum of squares")
                    : (isFirst ? 0 : Outputs, "class counts"),
                (isFirst ? 1 + (isNumber ? 2 : Outputs) : 0, "number of persons, also in each class"),
            ];
        }

        if (TreeRun.KindOf(state, rounds: 2) is not { } kind)
        {
            var ranking = ScoreRanking.Pending(progress)!;
            int cells = ranking.Cells.Sum(c => c.Starts.Length);
            int ranks = 2 * ranking.Bins.Length;
            return [(cells, "histogram of the final predictions"), (ranks, "count and rank sum"), (1 - ((cells + ranks) % 2), Constant)];
        }

        var layout = new LevelLayout(progress, kind);
        (int, string)[] validation;
        if (!progress.LacksQuality)
        {
            validation = [];
        }
        else if (isNumber)
        {
            validation = Errors;
        }
        else
        {
            validation = [(1 + ExactSum.Words, "held-out rows, the number"), (1 + ExactSum.Words, "total loss and error")];
        }

        return [.. validation, (2 * layout.Width * layout.Measured.Length, "row count, gradient sum and Hessian sum of every bin")];
    }

    /// <summary>A proposal's one round is of zeros.</summary>
    private static bool HasDataInItsSums(Declaration declared) =>
        declared is { SumsStaySecret: false, OwnLayout: null } && declared != ProjectDeclaration.Proposal;

    private static void AssertDeclared(string subject, int length, params (int Length, string Words)[] sections)
    {
        Assert.Equal(length, sections.Sum(section => section.Length));
        AssertNames(subject, [.. sections.Select(section => section.Words)]);
    }

    private static void AssertNames(string subject, params string[] sections)
    {
        var declared = Declarations.Find(subject)!;
        Assert.All(sections, words => Assert.Contains(words, $"{declared.Server} {declared.Caveat}", StringComparison.Ordinal));
    }

    [GeneratedRegex(@"\b(Sum|TrySum|Ask|Count|Screen|Estimate|Test|HaveEnough)Async\(")]
    private static partial Regex AsksForASum();

    private Relay.Job JobOf(string target, params string[] settings)
    {
        string schema = SampleJobs.Schema.Replace("\"target\": \"died\"", $"\"target\": \"{target}\"", StringComparison.Ordinal);
        return JobFactory.Make(JobFile.Read(null, [$"schema={Folder.Write("schema.json", schema)}", .. settings]));
    }
}
