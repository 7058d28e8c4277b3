using DemoFl.Diagnostics;
using DemoFl.Hosting.Drivers;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Tests.Drivers;

/// <summary>The checks on the sample, with functions of this process that take a stated time.</summary>
public sealed class SampleChecksTests : FolderTests, ISampleSite
{
    private const string Schema = """
        {"fields": [{"name": "patient_id", "type": "integer"}, {"name": "age", "type": "number"},
                    {"name": "visits", "type": "integer", "constraints": {"minimum": 0, "maximum": 12}},
                    {"name": "stage", "type": "string", "categories": ["I", "II", "III"]}]}
        """;

    /// <summary>Seeded, because a rare event that falls on one particular trial looks like a forgotten state.</summary>
    private static readonly Random RareDraws = new(1);

    private readonly List<Diagnostic> _found = [];
    private Func<SampleRun, double[]> _function = _ => [];
    private TableValue _sample = null!;
    private ArrayValue? _labels;
    private TimeSpan _elapsed;
    private int _trials;

    private static Dictionary<string, (string Code, Func<TableValue, double[]> Function)> Cases =>
        new()
        {
            ["sum"] = ("", table => [1, 4, table.Rows, Known(table, "age").Sum()]),
            ["sites with enough rows"] = ("", table => [table.Rows >= 10 ? 1 : 0]),
            ["persons"] = ("", table => [All(table, "patient_id").Distinct().Count()]),
            ["single precision"] = ("", table => [Known(table, "age").Aggregate(0f, (sum, age) => sum + (float)age)]),
            ["random draws"] = ("", table => [Known(table, "age").Count(_ => Random.Shared.NextDouble() < 0.3)]),
            ["sizes of folds"] = ("", table => [.. Counts([.. Known(table, "age").Select((_, row) => row % 7.0)])]),
            ["bootstrap of a sum"] = ("", table => [Resampled(Known(table, "age")).Sum()]),
            ["rare random events"] = ("", table => [Known(table, "age").Count(_ => RareDraws.NextDouble() < 1e-4)]),
            ["size of a held-out part"] = ("", table => [Math.Floor(Known(table, "age").Length / 7.0)]),
            ["bootstrap of a mean"] = ("not-a-sum", table => [Resampled(Known(table, "age")).Average()]),
            ["random standard error"] = ("not-a-sum", table => [(0.9 + (0.2 * Random.Shared.NextDouble())) / Math.Sqrt(table.Rows)]),
            ["degrees of freedom"] = ("not-a-sum", table => [table.Rows - 1]),
            ["maximum of few values"] = ("not-a-sum", table => [Known(table, "stage").Max()]),
            ["maximum of a flag"] = ("not-a-sum", table => [Known(table, "stage").Max(stage => stage > 0 ? 1 : 0)]),
            ["mean"] = ("not-a-sum", table => [Known(table, "age").Average()]),
            ["minimum of zero"] = ("not-a-sum", table => [Known(table, "visits").Min()]),
            ["distinct values"] = ("not-a-sum", table => [Known(table, "stage").Distinct().Count()]),
            ["distinct measurements"] = ("not-a-sum", table => [Known(table, "age").Distinct().Count()]),
            ["own centre"] = ("not-a-sum", table => [Squares(Known(table, "age"))]),
            ["own fill value"] = ("not-a-sum", table => [Known(table, "age").Average() * table.Rows]),
            ["penalty at each site"] = ("not-a-sum", table => [table.Rows + 1]),
            ["sorted counts"] = ("order-by-site", table => [.. Counts(Known(table, "stage")).Order()]),
            ["first appearance"] = ("order-by-site", table => [.. Counts(Known(table, "stage"))]),
        };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Run_SummedFunction_IsRefusedExactlyForASlip(string name)
    {
        var (kind, function) = Cases[name];
        var checks = Start();

        for (int repeat = 0; repeat < 3; repeat++)
        {
            Assert.Equal(kind, await CallAsync(checks, run => function(run.Table ?? _sample)));
        }

        Assert.Empty(_found);
    }

    [Theory]
    [InlineData(1, 0, "")]
    [InlineData(0, 1, "basis-by-site")]
    public async Task Run_TermBesideAHugeSum_IsRefusedOnlyIfItIsNormalised(double ofRow, double ofSite, string kind)
    {
        _labels = ArrayValue.Vector((string[])["poly(age, 1)", "income^2"]);

        Assert.Equal(kind, await CallAsync(Start(), run => Cells((run.Table ?? _sample).Rows)));

        double[] Cells(int rows) => [(ofRow * rows) + ofSite, 1e12 * rows];
    }

    [Theory]
    [InlineData(88, 0)]
    [InlineData(88, double.NaN)]
    [InlineData(140, double.NaN)]
    public async Task Run_MeanOfASubgroupThatAPartLacks_IsRefusedButItsSumIsNot(double limit, double withoutRows)
    {
        const string OneColumn = """{"fields": [{"name": "age", "type": "number"}]}""";

        Assert.Equal("not-a-sum", await CallAsync(Start(schema: OneColumn), run => [Older(run).DefaultIfEmpty(withoutRows).Average()]));
        Assert.Empty(await CallAsync(Start(schema: OneColumn), run => [Older(run).Sum()]));

        IEnumerable<double> Older(SampleRun run) => All(run.Table ?? _sample, "age").Where(age => age > limit);
    }

    [Fact]
    public async Task Run_MeanAfterCallsThatSelectedNobody_IsStillChecked()
    {
        var checks = Start();

        Assert.Empty(await CallAsync(checks, _ => [0], ArrayValue.Of(200.5)));
        Assert.Empty(await CallAsync(checks, _ => [0], ArrayValue.Of(150.5)));
        Assert.Equal("not-a-sum", await CallAsync(checks, run => Cases["mean"].Function(run.Table ?? _sample), ArrayValue.Of(60.5)));
    }

    [Fact]
    public async Task Run_SumThatIsUndefinedForDrawnRows_IsNoSlip() =>
        Assert.Empty(await CallAsync(Start(), run => [All(run.Table ?? _sample, "visits").Sum(Math.Log)]));

    [Fact]
    public async Task Run_ColumnThatTheCohortRequires_IsNeverMissing()
    {
        Assert.Empty(await CallAsync(Start("complete=age"), run => Cases["own fill value"].Function(run.Table ?? _sample)));
    }

    [Fact]
    public async Task Run_FoldsByPosition_AreNoSlip()
    {
        var checks = Start(schema: """{"fields": [{"name": "age", "type": "number"}]}""");

        Assert.Empty(await CallAsync(checks, run => [All(run.Table ?? _sample, "age").Where((age, row) => row % 5 == 0 && age > 0).Sum()]));
    }

    [Fact]
    public async Task Run_ThirdStepOfAFit_MakesNoTrial()
    {
        var checks = Start();
        List<int> trials = [];
        foreach (double beta in (double[])[0.5, 0.6, 0.7])
        {
            await CallAsync(checks, run => [(run.Table ?? _sample).Rows], ArrayValue.Of(beta));
            trials.Add(_trials);
        }

        Assert.Equal([10, 20, 20], trials);
    }

    [Theory]
    [InlineData("text")]
    [InlineData("small integer")]
    [InlineData("other number")]
    public async Task Run_SlipThatOnlyALaterArgumentChooses_IsRefused(string argument)
    {
        CallValue[] values = argument switch
        {
            "text" => [new TextValue("sum"), new TextValue("count"), new TextValue("mean")],
            "small integer" => [ArrayValue.Of(1L), ArrayValue.Of(2L), ArrayValue.Of(3L)],
            _ => [ArrayValue.Of(0.5), ArrayValue.Of(0.5), ArrayValue.Of(0.6)],
        };
        var checks = Start();

        Assert.Empty(await CallAsync(checks, run => Cases["sum"].Function(run.Table ?? _sample), values[0]));
        Assert.Empty(await CallAsync(checks, run => Cases["sum"].Function(run.Table ?? _sample), values[1]));
        Assert.Equal("not-a-sum", await CallAsync(checks, run => Cases["mean"].Function(run.Table ?? _sample), values[2]));
    }

    [Fact]
    public async Task Run_SlowFunction_IsCheckedOnceAndStaysRefused()
    {
        _elapsed = TimeSpan.FromMinutes(5);
        var checks = Start();

        Assert.Equal("not-a-sum", await CallAsync(checks, run => Cases["mean"].Function(run.Table ?? _sample)));
        int trials = _trials;
        Assert.Equal("not-a-sum", await CallAsync(checks, run => Cases["mean"].Function(run.Table ?? _sample)));
        Assert.Equal(trials, _trials);
    }

    [Fact]
    public async Task Run_FunctionThatFailsOnEveryPart_SaysThatItIsNotChecked()
    {
        await CallAsync(Start(), run => run.Table is null ? [1] : throw new CallFaultException(CallFault.Exception, "too few rows"));

        Assert.Equal("checks-incomplete", Assert.Single(_found).Code);
    }

    [Fact]
    public async Task Start_DrawnNumberThatLooksLikeAnIdentifier_WarnsOfNothing()
    {
        DiagnosticSink.Current = new DiagnosticSink(_found.Add);
        var options = new DriverOptions(null, []) { Functions = new OwnFunctions([], _ => null!) };

        await using var sample = await SampleFunctions.StartAsync(JobOf(Schema), code: null, options, CancellationToken.None);

        Assert.Empty(_found);
    }

    Task<SampleResult> ISampleSite.RunAsync(SampleRun run, CancellationToken cancellation)
    {
        _trials += run.IsTrial ? 1 : 0;
        double[] cells = _function(run);
        var result = new MapValue { ["x"] = new ArrayValue(cells, [cells.Length], [_labels]) };
        return Task.FromResult(new SampleResult(result, _elapsed));
    }

    private static double[] All(TableValue table, string name) => table.Columns.Single(column => column.Name == name).Numbers;

    private static double[] Known(TableValue table, string name) => [.. All(table, name).Where(double.IsFinite).DefaultIfEmpty()];

    private static IEnumerable<double> Counts(double[] values) => values.CountBy(value => value).Select(count => (double)count.Value);

    private static double[] Resampled(double[] values) => Random.Shared.GetItems(values, values.Length);

    private static double Squares(double[] values) => values.Sum(value => value * value) - (Math.Pow(values.Sum(), 2) / values.Length);

    private JobValues JobOf(string schema, params string[] keys) =>
        JobFile.Read(null, ["task=functions", $"schema={Folder.Write("schema.json", schema)}", .. keys]);

    private SampleChecks Start(string key = "max-calls=9", string schema = Schema)
    {
        var request = FunctionKeys.RequestOf(JobOf(schema, key));
        var table = TableHandover.ReadSample(DrawnRows.Write(request, Folder["rows.csv"]), Folder["rows.csv"]);
        _sample = table.Value;
        return new SampleChecks(this, SampleSplit.Of(table, request)) { HasFreshTrials = true };
    }

    /// <summary>The kind of the refusal; empty if there is none.</summary>
    private async Task<string> CallAsync(SampleChecks checks, Func<SampleRun, double[]> function, CallValue? argument = null)
    {
        DiagnosticSink.Current = new DiagnosticSink(_found.Add);
        _function = function;
        var run = new SampleRun("f", IsReleased: false, new MapValue { ["argument"] = argument });
        var result = await ((ISampleSite)this).RunAsync(run, CancellationToken.None);
        var facts = new CallFacts(new MarkedFunction("f", IsReleased: false, MaxRows: 0), FollowsOthers: true, HasSiteArguments: false);
        var failure = await Record.ExceptionAsync(() => checks.RunAsync(run, result, facts, CancellationToken.None));
        return failure is null ? "" : Assert.IsType<SampleFailedException>(failure).Fault.Code;
    }
}
