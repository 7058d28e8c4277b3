namespace DemoFl.Measurements.Bench.Trees;

/// <summary>The cost of masking in federated trees, with one process for each of ten parties.</summary>
internal sealed class TreeRoundsSuite : ISuite
{
    private const int Parties = 10;
    private const int Columns = 28;

    public string Name => "tree-rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var (rows, trees, pairs) = isQuick ? (500, 1, 1) : (10_000, 10, 3);
        var folder = Directory.CreateTempSubdirectory("demofl-trees-");
        try
        {
            var made = new SyntheticRows(Columns);
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "schema.json"), made.Task.Schema.ToJson());
            for (int party = 0; party < Parties; party++)
            {
                made.Write(Path.Combine(folder.FullName, $"{party}.csv"), rows);
            }

            double[][] seconds = await InTurn.RunAsync(warmUps: 0, pairs, () => SecondsAsync("masked"), () => SecondsAsync("plain"));
            return [Row.Compare(Name, "s", seconds[0], seconds[1], Budget.AtMost(2.5))];
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        async Task<double> SecondsAsync(string layout)
        {
            string[] tables = TreeProcesses.TablesOf(folder.FullName, Parties);
            string[] settings = [$"rounds={trees}", $"layout={layout}", "held-out=0"];
            return (await TreeProcesses.RunAsync(folder.FullName, tables, "trees", settings)).Seconds;
        }
    }
}
