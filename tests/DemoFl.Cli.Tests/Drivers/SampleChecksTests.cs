using DemoFl.Functions;
using DemoFl.Hosting.Drivers;
using DemoFl.JobCode;
using DemoFl.Jobs;

namespace DemoFl.Cli.Tests.Drivers;

/// <summary>The checks on the sample, with functions of this process that take a stated time.</summary>
public sealed class SampleChecksTests : FolderTests, ISampleSite
{
    private const string Schema = """
        {"fields": [{"name": "patient_id", "type": "integer"}, {"name": "age", "type": "number"},
                    {"name": "visits", "type": "integer", "constraints": {"minimum": 0, "maximum": 12}},
                    {"name": "stage", "type": "string", "categories": ["I", "II", "III"]}]}
        """;

    private readonly List<Diagnostic> _found = [];
    private Func<SampleRun, double[]> _function = _ => [];
    private TableValue _sample = null!;
    private ArrayValue? _labels;
    private TimeSpan _effort;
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
            ["mean"] = ("not-a-sum", table => [Known(table, "age").Average()]),
            ["minimum of zero"] = ("not-a-sum", table => [Known(table, "visits").Min()]),
            ["distinct values"] = ("not-a-sum", table => [Known(table, "stage").Distinct().Count()]),
            ["own centre"] = ("not-a-sum", table => [Squares(Known(table, "age"))]),
            ["own fill value"] = ("not-a-sum", table => [Known(table, "age").Average() * table.Rows]),
            ["penalty at each site"] = ("not-a-sum", table => [table.Rows + 1]),
            ["sorted counts"] = ("order-by-site", table => [.. Counts(Known(table, "stage")).Order()]),
            ["first appearance"] = ("order-by-site", table => [.. Counts(Known(table, "stage"))]),
        };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Run_SummedFunction_WarnsExactlyOfASlip(string name)
    {
        var (code, function) = Cases[name];

        await CallAsync(Start(), run => function(run.Table ?? _sample));

        Assert.Equal(code, string.Join(' ', _found.Select(found => found.Code)));
    }

    [Theory]
    [InlineData(1, 0, "")]
    [InlineData(0, 1, "basis-by-site")]
    public async Task Run_TermBesideAHugeSum_WarnsOnlyIfItIsNormalised(double ofRow, double ofSite, string code)
    {
        _labels = ArrayValue.Vector((string[])["poly(age, 1)", "income^2"]);

        await CallAsync(Start(), run => Cells((run.Table ?? _sample).Rows));

        Assert.Equal(code, string.Join(' ', _found.Select(found => found.Code)));

        double[] Cells(int rows) => [(ofRow * rows) + ofSite, 1e12 * rows];
    }

    [Fact]
    public async Task Run_ColumnThatTheCohortRequires_IsNeverMissing()
    {
        await CallAsync(Start("complete=age"), run => Cases["own fill value"].Function(run.Table ?? _sample));

        Assert.Empty(_found);
    }

    [Fact]
    public async Task Run_FoldsByPosition_AreNoSlip()
    {
        var checks = Start(schema: """{"fields": [{"name": "age", "type": "number"}]}""");

        await CallAsync(checks, run => [All(run.Table ?? _sample, "age").Where((age, row) => row % 5 == 0 && age > 0).Sum()]);

        Assert.Empty(_found);
    }

    [Fact]
    public async Task Run_ThirdCall_MakesNoTrial()
    {
        var checks = Start();
        List<int> trials = [];
        for (int call = 0; call < 3; call++)
        {
            await CallAsync(checks, _ => [1]);
            trials.Add(_trials);
        }

        Assert.Equal([7, 14, 14], trials);
    }

    [Theory]
    [InlineData(0.25, 3)]
    [InlineData(2, 0)]
    public async Task Run_SlowFunction_AddsLessThanASecondAndSaysSo(double seconds, int trials)
    {
        _effort = TimeSpan.FromSeconds(seconds);

        await CallAsync(Start(), _ => [1]);

        Assert.Equal(trials, _trials);
        Assert.False(Assert.Single(_found, found => found.Code == "checks-incomplete").IsWarning);
    }

    [Theory]
    [InlineData(10, 1, 1)]
    [InlineData(2, 0.1, 0.5)]
    [InlineData(1, 4, 1)]
    public void EffortOf_BusyMachineWaitingOrThreads_IsTheTimeOnAnIdleOne(double elapsed, double cpu, double expected) =>
        Assert.Equal(expected, SampleResult.EffortOf(TimeSpan.FromSeconds(elapsed), TimeSpan.FromSeconds(cpu)).TotalSeconds, 6);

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
        return Task.FromResult(new SampleResult(result, _effort));
    }

    private static double[] All(TableValue table, string name) => table.Columns.Single(column => column.Name == name).Numbers;

    private static double[] Known(TableValue table, string name) => [.. All(table, name).Where(double.IsFinite).DefaultIfEmpty()];

    private static IEnumerable<double> Counts(double[] values) => values.CountBy(value => value).Select(count => (double)count.Value);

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

    private async Task CallAsync(SampleChecks checks, Func<SampleRun, double[]> function)
    {
        DiagnosticSink.Current = new DiagnosticSink(_found.Add);
        _function = function;
        var run = new SampleRun("f", IsReleased: false, new MapValue());
        var result = await ((ISampleSite)this).RunAsync(run, CancellationToken.None);
        var facts = new CallFacts(new MarkedFunction("f", IsReleased: false, MaxRows: 0), FollowsOthers: true, HasSiteArguments: false);
        await checks.RunAsync(run, result, facts, CancellationToken.None);
    }
}
