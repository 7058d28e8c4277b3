using System.Diagnostics;
using System.Globalization;
using DemoFl.Analytics;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Tables;

namespace DemoFl.Measurements.Bench.Tables;

/// <summary>
/// Cost of <c>demofl stats tables</c> for twenty local owners with 100,000 rows and 50 columns each, two at a time: reading and all rounds,
/// without networking. Compared with pandas if installed.
/// </summary>
internal sealed class StatisticsSuite : ISuite
{
    private const int Owners = 20,
        Columns = 50,
        CategoricalColumns = 5,
        Turns = 3;

    public string Name => "statistics";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        int rows = isQuick ? 500 : 100_000,
            turns = isQuick ? 1 : Turns,
            warmUps = isQuick ? 0 : 1;
        var folder = Directory.CreateTempSubdirectory("demofl-statistics-");
        try
        {
            // One file serves all: each reads it for itself.
            string file = Path.Combine(folder.FullName, "table.csv");
            Write(file, rows);
            var schema = new TableSchema([.. Enumerable.Range(0, Columns).Select(Field)]);
            var ours = new List<Cost>();
            var theirs = new List<Cost>();
            for (int turn = 0; turn < warmUps + turns; turn++)
            {
                var before = Environment.CpuUsage.TotalTime;
                long begin = Stopwatch.GetTimestamp();
                var statistics = await AskAsync(folder.CreateSubdirectory($"{turn}").FullName, file, schema);
                ours.Add(new Cost(Stopwatch.GetElapsedTime(begin).TotalSeconds, (Environment.CpuUsage.TotalTime - before).TotalSeconds));
                if (turn == theirs.Count && await PandasStatistics.RunAsync(file, Owners, CategoricalColumns) is { } pandas)
                {
                    RequireEqual(statistics, pandas.Means);
                    theirs.Add(pandas.Cost);
                }
            }

            ours.RemoveRange(0, warmUps);
            theirs.RemoveRange(0, Math.Min(warmUps, theirs.Count));
            double[] seconds = [.. ours.Select(c => c.Seconds)],
                cpuSeconds = [.. ours.Select(c => c.CpuSeconds)];
            return
            [
                Row.Figure("statistics", "s", seconds),
                Row.Figure("statistics-cpu", "CPU-s", cpuSeconds),
                .. theirs.Count < turns
                    ? Array.Empty<Row>()
                    :
                    [
                        Row.Compare("statistics-pandas", "s", seconds, [.. theirs.Select(c => c.Seconds)], Budget.AtMost(1)),
                        Row.Compare("statistics-pandas-cpu", "CPU-s", cpuSeconds, [.. theirs.Select(c => c.CpuSeconds)], Budget.AtMost(1)),
                    ],
            ];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Revealed means must match pandas; with very few rows they are suppressed.</summary>
    private static void RequireEqual(TableStatistics ours, double[] means)
    {
        foreach (var (field, mean) in ours.Fields.Skip(CategoricalColumns).Zip(means))
        {
            if (field.Mean is { } open && Math.Abs(open - mean) > 1e-9 * Math.Abs(mean))
            {
                throw new MeasurementException($"pandas has another mean of {field.Field.Name}: {mean}, and not {open}.");
            }
        }
    }

    private static SchemaField Field(int column) =>
        column < CategoricalColumns
            ? new SchemaField($"level{column}", FieldType.Category) { Levels = ["a", "b", "c", "d"] }
            : new SchemaField($"number{column}", column % 2 == 0 ? FieldType.Integer : FieldType.Number);

    private static void Write(string file, int rows)
    {
        var random = new Random(1);
        using var writer = new StreamWriter(file);
        writer.WriteLine(string.Join(',', Enumerable.Range(0, Columns).Select(c => Field(c).Name)));
        for (int row = 0; row < rows; row++)
        {
            for (int column = 0; column < Columns; column++)
            {
                writer.Write(column == 0 ? "" : ",");
                if (column < CategoricalColumns)
                {
                    writer.Write((char)('a' + random.Next(4)));
                }
                else if (random.Next(500) > 0)
                {
                    writer.Write(
                        (column % 2 == 0 ? random.Next(200) : Math.Round(random.NextDouble() * 300, 2)).ToString(
                            CultureInfo.InvariantCulture
                        )
                    );
                }
            }

            writer.WriteLine();
        }
    }

    /// <summary>All rounds, two owners at a time. Sums are taken without masks, which <c>sharing</c> measures.</summary>
    private static async Task<TableStatistics> AskAsync(string folder, string file, TableSchema schema)
    {
        var run = new TableStatisticsRun();
        var state = TableStatisticsRun.Begin(schema, crossed: [(0, 1)]);
        StatisticsParty[] parties = [.. Enumerable.Range(0, Owners).Select(i => PartyOf(Path.Combine(folder, $"{i}.csv"), file))];
        var unsorted = Enumerable.Range(0, Owners).Select(i => new NodeId(Hash256.Of([(byte)i])));
        NodeId[] ids = [.. unsorted.OrderBy(id => id.Value)];
        while (run.Next(state) is NextStep.Ask { Question: SubjectQuestion question })
        {
            var order = new SubjectOrder(
                default,
                new Round(1),
                question.Terms,
                Layout.Masked,
                [.. ids],
                Owners,
                TimeSpan.Zero,
                TimeSpan.Zero
            );
            var sum = new RingVector(RingWidth.Bits64, order.Length);
            var content = new Content(state.Content);
            await Parallel.ForEachAsync(parties, new ParallelOptions { MaxDegreeOfParallelism = 2 }, async (party, cancellation) =>
            {
                var vector = new RingVector(RingWidth.Bits64, order.Length);
                (await party.AnswerAsync(order, content, cancellation)).Write(vector, vector);
                lock (sum)
                {
                    sum.Add(vector);
                }
            });
            state = run.Take(state, order, new RoundSum(Owners, sum, null, [])).State;
        }

        return TableStatistics.Of(new StatisticsPlan(StatisticsState.In(state.Content)));
    }

    /// <summary>An owner with its own disclosure log.</summary>
    private static StatisticsParty PartyOf(string path, string file)
    {
        File.Create(path).Dispose();
        return new StatisticsParty(() =>
            new OwnerTableSource(path, (schema, fields) => SchemaRows.Open(file, schema, fields: [.. fields]))
        );
    }

    private sealed class Content(ReadOnlyMemory<byte> bytes) : IRoundContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException("Statistics have no model.");
    }
}
