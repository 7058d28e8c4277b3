using System.Globalization;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Tables of one feature x and a numeric target y.</summary>
internal static class Columns
{
    public static SchemaField Number(double low, double high) => new("x", FieldType.Number) { Minimum = low, Maximum = high };

    public static TableTask TaskOf(SchemaField x, double low = -1, double high = 2) =>
        new(new TableSchema([x, new SchemaField("y", FieldType.Number) { Minimum = low, Maximum = high }], "y"));

    /// <summary>Rows from a uniform number between 0 and 1. NaN becomes an empty cell.</summary>
    public static string[] Lines(int count, Func<double, double> x, Func<double, double> y, int seed = 1)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, count).Select(_ => random.NextDouble()).Select(u => $"{Text(x(u))},{Text(y(u))}")];

        static string Text(double value) => double.IsNaN(value) ? "" : value.ToString("R", CultureInfo.InvariantCulture);
    }

    /// <summary>A target that is 1 in the middle fifth of the rows.</summary>
    public static double Band(double u) => u is > 0.4 and < 0.6 ? 1 : 0;

    /// <summary>R² of the model as its file has it.</summary>
    public static double Explained(TemporaryFolder folder, BoostedTrees model, IEnumerable<string> lines)
    {
        using var rows = SchemaRows.Open(folder.Write("fresh.csv", $"x,y\n{string.Join('\n', lines)}\n"), model.Task.Schema);
        var answers = XgboostReader.Read(TreeOwners.Bytes(model)).Answer(rows).ToArray();
        double mean = answers.Average(a => a.Target);
        return 1 - (answers.Sum(a => Math.Pow(a.Outputs.Span[0] - a.Target, 2)) / answers.Sum(a => Math.Pow(mean - a.Target, 2)));
    }
}
