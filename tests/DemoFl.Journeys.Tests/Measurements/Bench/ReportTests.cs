using System.Text.Json;
using DemoFl.Measurements.Bench;

namespace DemoFl.Measurements.Tests.Bench;

[Long]
public sealed class ReportTests
{
    private static readonly Report Sample = new(
        new DateTime(2026, 1, 2, 3, 4, 5, DateTimeKind.Utc), "a machine", Quick: false,
        [
            Row.Compare("slow", "MB/s", [500, 500], [1000, 1000], Budget.AtLeast(0.9)),
            Row.Compare("cost", "CPU-s/GB", [1.5, 1.5], [1, 1]),
        ]);

    [Fact]
    public void ToJson_Rows_HaveTheAgreedFields()
    {
        using var json = JsonDocument.Parse(Sample.ToJson());

        var rows = json.RootElement.GetProperty("rows");
        Assert.Equal(2, rows.GetArrayLength());
        Assert.Equal("slow", rows[0].GetProperty("name").GetString());
        Assert.Equal(500, rows[0].GetProperty("ours").GetDouble());
        Assert.Equal(1000, rows[0].GetProperty("reference").GetDouble());
        Assert.Equal(0.5, rows[0].GetProperty("ratio").GetDouble());
        Assert.Equal("at-least", rows[0].GetProperty("budget").GetProperty("bound").GetString());
        Assert.Equal(0.9, rows[0].GetProperty("budget").GetProperty("ratio").GetDouble());
        Assert.False(rows[0].GetProperty("ok").GetBoolean());
        Assert.Equal(JsonValueKind.Null, rows[1].GetProperty("budget").ValueKind);
        Assert.Equal(JsonValueKind.Null, rows[1].GetProperty("ok").ValueKind);
    }

    [Fact]
    public void ToTableOfRuns_OneMetTwoMissed_CountsTheMet()
    {
        var report = Sample with { Rows = [Row.AtMost("x", "s", 2, 1), Row.AtMost("x", "s", 2, 5), Row.AtMost("x", "s", 2, 3)] };

        Assert.Equal(
            ["x", "s", "3.000", "2.000", "0.50, 2.50, 1.50", "<= 1.00", "1 of 3"],
            report.ToTableOfRuns().Split('\n')[2].Split('|', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public void ToTable_Rows_AreAlignedAndNameTheMiss()
    {
        var lines = Sample.ToTable().Split('\n');

        Assert.Equal(4, lines.Length);
        Assert.Single(lines.Select(line => line.Length).Distinct());
        Assert.Contains("MISSED", lines[2], StringComparison.Ordinal);
        Assert.Contains(">= 0.90", lines[2], StringComparison.Ordinal);
    }
}
