using DemoFl.Hosting.Drivers;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>The check that a kept function's values follow their rows, on rows drawn from a schema.</summary>
public sealed class KeptOrderTests
{
    private const string Schema = """
        {"fields": [{"name": "age", "type": "number"}, {"name": "arm", "type": "string", "categories": ["a", "b", "c"]},
                    {"name": "sex", "type": "string", "categories": ["f", "m"]}]}
        """;

    [Theory]
    [InlineData("sorted")]
    [InlineData("sorted_flag")]
    [InlineData("merged")]
    [InlineData("reversed")]
    public async Task Layout_FunctionReordersItsRows_IsRefused(string function)
    {
        var refusal = await Assert.ThrowsAsync<SampleFailedException>(() => LayoutAsync(function));

        Assert.Contains("the values of 'z' do not follow their rows", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("centred")]
    [InlineData("folds")]
    [InlineData("rank_with_ties")]
    [InlineData("count_in_arm")]
    [InlineData("lag")]
    [InlineData("permuted_by_site")]
    public async Task Layout_CorrectFunction_IsAccepted(string function) => Assert.IsType<KeptLayout>(await LayoutAsync(function));

    private static async Task<ResultLayout> LayoutAsync(string function)
    {
        using var folder = TemporaryFolder.InMemory();
        var job = JobFile.Read(null, ["task=functions", $"schema={folder.Write("schema.json", Schema)}"]);
        MarkedFunction[] marks = [new(function, IsReleased: false, 0) { IsKept = true }];
        var options = new DriverOptions(null, []) { Functions = new OwnFunctions(marks, table => new Functions(table!)) };
        await using var sample = await SampleFunctions.StartAsync(job, code: null, options, CancellationToken.None);
        return await KeptCalls.LayoutAsync(sample, new DriverRequest(function, new MapValue()), CancellationToken.None);
    }

    private sealed class Functions(TableValue table) : ISiteFunctions
    {
        public Task<CallValue?> CallAsync(string function, bool isReleased, MapValue arguments, MapValue? labels, CancellationToken stop)
        {
            var column = new ValueColumn("z", ColumnKind.Number) { Numbers = [.. ValuesOf(function)] };
            return Task.FromResult<CallValue?>(new TableValue(table.Rows, [column]));
        }

        private IEnumerable<double> ValuesOf(string function)
        {
            double[] age = table.Columns[0].Numbers;
            double[] arm = table.Columns[1].Numbers;
            int[] rows = [.. Enumerable.Range(0, table.Rows)];
            int[] byAge = [.. rows.OrderBy(row => age[row] > 50)];
            float mean = age.Aggregate(0f, (sum, value) => sum + (float)value) / age.Length;
            return function switch
            {
                "sorted" => age.Order(),
                "sorted_flag" => age.Order().Select(value => value > 60 ? 1.0 : 0),
                "merged" => rows.OrderBy(row => arm[row]).Select(row => age[row] - arm[row]),
                "reversed" => rows.Select(row => age[^(row + 1)]),
                "centred" => age.Select(value => value - mean),
                "folds" => rows.Select(row => (double)(row % 5)),
                "rank_with_ties" => rows.Select(row => (double)Array.IndexOf(byAge, row)),
                "count_in_arm" => rows.Select(row => (double)arm.Take(row).Count(other => other == arm[row])),
                "lag" => age.Prepend(double.NaN).SkipLast(1),
                _ => Permuted(age),
            };
        }

        private static double[] Permuted(double[] values)
        {
            double[] permuted = [.. values];
            SiteRandom.Current!.Create(seed: 1).Shuffle(permuted);
            return permuted;
        }
    }
}
