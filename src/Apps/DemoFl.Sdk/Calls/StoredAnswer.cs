using System.Data;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using DemoFl.Coordinator.Reports;
using DemoFl.Learning;

namespace DemoFl.Sdk;

/// <summary>The tables of <c>result.json</c>.</summary>
internal sealed partial record StoredAnswer(List<StoredAnswer.Table> Tables)
{
    /// <summary>Training has no such file, and its final evaluation is in the report.</summary>
    public static StoredAnswer Of(JsonNode? json, RunReport report)
    {
        var stored = json.Deserialize(AnswerJson.Default.StoredAnswer);
        var answer = new StoredAnswer(stored?.Tables ?? []);
        if (report.Rounds.LastOrDefault(row => row is { Subject: TableRun.Evaluation, Plot: not null })?.Plot is { } plot)
        {
            JsonNode?[][] rows = [.. plot.Bars.Select(bar => new JsonNode?[] { bar.Label, bar.Value })];
            answer.Tables.Add(new Table(TableRun.Evaluation, ["metric", "value"], rows));
        }

        return answer;
    }

    public sealed record Table(string Name, string[] Columns, JsonNode?[][] Rows)
    {
        /// <summary>A column has the type of its cells if they agree. A repeated heading gets a suffix.</summary>
        public DataTable ToDataTable()
        {
            var table = new DataTable(Name) { Locale = CultureInfo.InvariantCulture };
            object?[][] rows = [.. Rows.Select(row => row.Select(CellOf).ToArray())];
            foreach (var (index, heading) in Columns.Index())
            {
                var cells = rows.Select(row => row.ElementAtOrDefault(index)).OfType<object>();
                Type[] types = [.. cells.Select(cell => cell.GetType()).Distinct()];
                table.Columns.Add(
                    Columns.Take(index).Contains(heading) ? $"{heading} ({index + 1})" : heading,
                    types is [var only] ? only : typeof(object)
                );
            }

            Array.ForEach(rows, row => table.Rows.Add(row));
            return table;
        }

        private static object? CellOf(JsonNode? cell) =>
            cell?.GetValueKind() switch
            {
                JsonValueKind.Number => (double)cell,
                JsonValueKind.True or JsonValueKind.False => (bool)cell,
                _ => cell?.ToString(),
            };
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(StoredAnswer))]
    private sealed partial class AnswerJson : JsonSerializerContext;
}
