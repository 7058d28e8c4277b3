using System.Globalization;
using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Trees;

namespace DemoFl.Measurements.Bench.Trees;

/// <summary>Deterministic synthetic data for trees: interactions, steps and waves among noise features.</summary>
/// <param name="columns">The number of features.</param>
/// <param name="mainEffect">
/// The slope of the two features with the strongest interaction. At 0, no first split on them gains anything, so greedy trees find the
/// interaction by chance, and any change of the bin edges moves their AUC by about 0.01.
/// </param>
internal sealed class SyntheticRows(int columns, double mainEffect = 0)
{
    private readonly Random _random = new(3);

    /// <summary>The learning task.</summary>
    public TableTask Task { get; } =
        new(
            new TableSchema(
                [
                    .. Enumerable.Range(0, columns).Select(c => new SchemaField($"x{c}", FieldType.Number)),
                    new SchemaField("y", FieldType.YesNo) { Levels = ["0", "1"] },
                ],
                "y"
            )
        );

    /// <summary>Writes rows as CSV, with 2 % of values missing.</summary>
    public void Write(string path, int rows)
    {
        using var file = new StreamWriter(path) { NewLine = "\n" };
        file.WriteLine(string.Join(',', Task.Schema.Fields.Select(f => f.Name)));
        double[] x = new double[columns];
        for (int row = 0; row < rows; row++)
        {
            for (int c = 0; c < columns; c++)
            {
                x[c] = Gaussian.Draw(_random);
                file.Write(_random.Next(50) == 0 ? "" : x[c].ToString("F4", CultureInfo.InvariantCulture));
                file.Write(',');
            }

            double chance = _random.NextDouble();
            double logisticNoise = Math.Log(chance / (1 - chance));
            file.WriteLine(SignalOf(x) + logisticNoise > 0.3 ? 1 : 0);
        }
    }

    /// <summary>Reads them as a party does.</summary>
    public PartyTable Read(string path) =>
        PartyTable.Read(
            new OwnerTableSource(path, (schema, fields) => SchemaRows.Open(path, schema, fields: [.. fields])),
            Task,
            salt: null,
            CancellationToken.None
        );

    private double SignalOf(double[] x)
    {
        double strongPair = (x[0] * x[1]) + (mainEffect * (x[0] + x[1]));
        double slope = 0.8 * x[2];
        double wave = Math.Sin(2 * x[3]);
        double step = x[4] > 0.3 && x[5] < 0.1 ? 0.5 : 0;
        double kink = 0.4 * Math.Abs(x[6]);
        double weakPair = 0.3 * x[7] * x[8];
        return strongPair + slope + wave + step + kink - weakPair;
    }
}
