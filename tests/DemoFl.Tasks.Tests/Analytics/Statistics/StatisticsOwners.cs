using System.Globalization;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Statistics;

/// <summary>Owners with files, who are asked for statistics.</summary>
internal sealed class StatisticsOwners(TemporaryFolder folder, TableSchema schema)
{
    private int _joined;

    /// <summary>The owners, numbered in the order in which they have joined.</summary>
    public DirectSites Sites { get; } = new();

    /// <summary>The rounds of the last question.</summary>
    public List<PlayedRound> Seen { get; } = [];

    public TableSchema Schema => schema;

    /// <summary>Adds an owner with these rows: one value per field, NaN if missing.</summary>
    public string Join(string name, IEnumerable<double[]> rows, int least = 10)
    {
        string path = folder[$"{name}.csv"];
        Write(path, rows);
        var source = new OwnerTableSource(path, (s, fields) => SchemaRows.Open(path, s, fields: [.. fields]));
        Sites.Join(_joined++, new StatisticsParty(() => source, least));
        return path;
    }

    public void Write(string path, IEnumerable<double[]> rows) =>
        File.WriteAllLines(
            path,
            rows.Select(row => string.Join(',', row.Zip(schema.Fields, TextOf)))
                .Prepend(string.Join(',', schema.Fields.Select(f => f.Name)))
        );

    public async Task<TableStatistics> AskAsync(int least = 10, bool isNoised = false, params (int, int)[] crossed)
    {
        Seen.Clear();
        var state = TableStatisticsRun.Begin(schema, least, crossed, isNoised);
        int longest = TableStatisticsRun.LongestAnswer(state);
        var federation = new DirectFederation(new TableStatisticsRun())
        {
            Sites = Sites,
            Rounds = Seen,
            LongestAnswer = longest,
        };
        await federation.RunAsync(state);
        return TableStatistics.Of(new StatisticsPlan(StatisticsState.In(federation.State.Content)));
    }

    private static string TextOf(double value, SchemaField field)
    {
        if (double.IsNaN(value))
        {
            return "";
        }

        if (field.HasLevels)
        {
            return field.Levels[(int)value];
        }

        return value.ToString("R", CultureInfo.InvariantCulture);
    }
}
