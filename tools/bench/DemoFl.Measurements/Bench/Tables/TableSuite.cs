using DemoFl.Tables;

namespace DemoFl.Measurements.Bench.Tables;

/// <summary>Time and memory for loading a large table, and scaling to ten times the rows. Compared with pandas if installed.</summary>
internal sealed class TableSuite : ISuite
{
    private const double Mega = 1e6;
    private const int Growth = 10,
        Pairs = 3;

    /// <summary>Memory allowances: the runtime plus one Parquet row group, and each row's index and label.</summary>
    private const double BaseMegabytes = 200,
        RowBytes = 24;

    private const string Pandas = """
        import resource, sys, time, pandas
        begin = time.process_time()
        table = pandas.read_csv(sys.argv[1])
        print(time.process_time() - begin, resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1e3)
        """;

    public string Name => "tables";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var (block, blocks) = isQuick ? (1_000, 1) : (100_000, 10);
        var folder = Directory.CreateTempSubdirectory("demofl-tables-");
        try
        {
            List<Row> rows = [];
            var table = new SyntheticTable(block);
            string sample = Path.Combine(folder.FullName, "sample.csv"),
                schema = Path.Combine(folder.FullName, "schema.json");
            await table.WriteCsvAsync(sample, 1);
            await File.WriteAllTextAsync(schema, TableDescription.Of(sample, "sick").ToJson());
            foreach (string form in (string[])["csv", "parquet"])
            {
                string small = Path.Combine(folder.FullName, $"small.{form}"),
                    large = Path.Combine(folder.FullName, $"large.{form}");
                foreach (var (path, count) in new[] { (small, blocks), (large, blocks * Growth) })
                {
                    await (form == "csv" ? table.WriteCsvAsync(path, count) : table.WriteParquetAsync(path, count));
                }

                rows.AddRange(await MeasureAsync(form, small, large, (double)block * blocks, schema, isQuick ? 1 : Pairs));
                File.Delete(small);
                File.Delete(large);
            }

            return rows;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<IEnumerable<Row>> MeasureAsync(string form, string small, string large, double rows, string schema, int pairs)
    {
        var loads = await InTurn.RunAsync(warmUps: 0, pairs, () => LoadAsync(large, schema), () => LoadAsync(small, schema));
        var grown = loads[0];
        var agreed = loads[1];
        double most = (rows * Growth * ((SyntheticTable.Columns * sizeof(float)) + RowBytes) / Mega) + BaseMegabytes;
        double[] grownSeconds = [.. grown.Select(load => load.CpuSeconds)];
        double[] linearSeconds = [.. agreed.Select(load => load.CpuSeconds * Growth)];
        List<Row> measured =
        [
            Row.Compare($"{form}-growth", "CPU-s", grownSeconds, linearSeconds, Budget.AtMost(1.1)),
            Row.AtMost($"{form}-memory", "MB", most, grown.Max(g => g.PeakBytes) / Mega),
        ];
        if (form == "csv" && await PeerPython.RunAsync(Pandas, small) is [[var seconds, var megabytes]])
        {
            var plain = await LoadAsync(small, schema: null);
            measured.Add(Row.Compare("csv-pandas", "CPU-s", [plain.CpuSeconds], [seconds], Budget.AtMost(1)));
            measured.Add(Row.Compare("csv-pandas-schema", "CPU-s", [agreed[^1].CpuSeconds], [seconds], Budget.AtMost(1)));
            measured.Add(Row.Compare("csv-pandas-memory", "MB", [plain.PeakBytes / Mega], [megabytes], Budget.AtMost(1)));
        }

        return measured;
    }

    private static async Task<OwnerRole.Loaded> LoadAsync(string path, string? schema)
    {
        using var owner = Worker.Start(WorkerHost.Owner);
        return await owner.AskAsync<OwnerRole.Loaded>("load", new OwnerRole.Order($"csv:{path}", schema));
    }
}
