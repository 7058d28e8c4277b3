using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Measurements.Bench;

/// <summary>Benchmark results, as Markdown or JSON.</summary>
/// <param name="Date">When, in UTC.</param>
/// <param name="Machine">A description of the machine.</param>
/// <param name="Quick">Whether this was a quick run, which checks no budgets.</param>
/// <param name="Rows">The results.</param>
internal sealed record Report(DateTime Date, string Machine, bool Quick, IReadOnlyList<Row> Rows)
{
    private static readonly JsonSerializerOptions Json = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    /// <summary>The runtime, the system and the number of processors.</summary>
    public static string DescribeMachine() =>
        $"{RuntimeInformation.FrameworkDescription}, {RuntimeInformation.RuntimeIdentifier}, {Environment.ProcessorCount} processors";

    /// <summary>An object whose <c>rows</c> each have <c>name, ours, reference, ratio, budget, ok</c>, and more about them.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>A table in Markdown.</summary>
    public string ToTable()
    {
        var table = new MarkdownTable("name", "unit", "ours", "reference", "ratio", "quartiles", "budget", "ok");
        foreach (var row in Rows)
        {
            table.Add(
                row.Name,
                row.Unit,
                Number(row.Ours),
                Number(row.Reference),
                $"{row.Ratio:0.00}",
                $"{row.RatioLow:0.00} to {row.RatioHigh:0.00}",
                BudgetOf(row),
                row.Ok switch
                {
                    true => "ok",
                    false => "MISSED",
                    null => "",
                }
            );
        }

        return table.ToAlignedString().TrimEnd();
    }

    /// <summary>Summarises several runs per row: medians, each run's ratio, and how often the budget was met.</summary>
    public string ToTableOfRuns()
    {
        var table = new MarkdownTable("name", "unit", "ours", "reference", "ratios", "budget", "met");
        foreach (var runs in Rows.GroupBy(row => row.Name).Select(rows => rows.ToArray()))
        {
            table.Add(
                runs[0].Name,
                runs[0].Unit,
                Number(Quantile.Median([.. runs.Select(r => r.Ours)])),
                Number(Quantile.Median([.. runs.Select(r => r.Reference)])),
                string.Join(", ", runs.Select(r => $"{r.Ratio:0.00}")),
                BudgetOf(runs[0]),
                runs[0].Ok is null ? "" : $"{runs.Count(r => r.Ok == true)} of {runs.Length}"
            );
        }

        return table.ToAlignedString().TrimEnd();
    }

    private static string BudgetOf(Row row) =>
        row.Budget is { } budget ? $"{(budget.Bound == Bound.AtLeast ? ">=" : "<=")} {budget.Ratio:0.00}" : "";

    private static string Number(double value) => value < 100 ? $"{value:0.000}" : $"{value:0}";
}
