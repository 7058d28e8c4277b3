using System.Globalization;
using Parquet;
using Parquet.Schema;

namespace DemoFl.Measurements.Bench.Tables;

/// <summary>
/// A synthetic table with a label and 50 columns: 20 integer, 20 with two decimals, 10 at full precision. One random block of rows repeats.
/// </summary>
internal sealed class SyntheticTable
{
    public const int Columns = 50;

    private const int Whole = 20,
        Short = 40;

    private readonly double[][] _columns;
    private readonly string[] _labels;

    /// <param name="blockRows">How many rows are drawn.</param>
    public SyntheticTable(int blockRows)
    {
        var random = new Random(1);
        _columns = new double[Columns][];
        for (int column = 0; column < Columns; column++)
        {
            _columns[column] = [.. Enumerable.Range(0, blockRows).Select(_ => Draw(random, column))];
        }

        _labels = [.. Enumerable.Range(0, blockRows).Select(row => row % 2 == 0 ? "no" : "yes")];
    }

    public async Task WriteCsvAsync(string path, int blocks)
    {
        using var block = new MemoryStream();
        await using (var text = new StreamWriter(block, leaveOpen: true))
        {
            for (int row = 0; row < _labels.Length; row++)
            {
                await text.WriteLineAsync(
                    string.Join(',', _columns.Select(c => c[row].ToString(CultureInfo.InvariantCulture)).Append(_labels[row]))
                );
            }
        }

        await using var file = File.Create(path);
        await file.WriteAsync(
            System.Text.Encoding.ASCII.GetBytes(string.Join(',', Enumerable.Range(0, Columns).Select(NameOf).Append("sick")) + "\n")
        );
        for (int i = 0; i < blocks; i++)
        {
            await file.WriteAsync(block.GetBuffer().AsMemory(0, (int)block.Length));
        }
    }

    /// <summary>Writes one row group per block.</summary>
    public async Task WriteParquetAsync(string path, int blocks)
    {
        DataField[] fields = [.. Enumerable.Range(0, Columns).Select(column => new DataField<double>(NameOf(column)))];
        var label = new DataField("sick", typeof(string), isNullable: true);
        await using var file = File.Create(path);
        await using var writer = await ParquetWriter.CreateAsync(new ParquetSchema([.. fields, label]), file);
        for (int i = 0; i < blocks; i++)
        {
            using var group = writer.CreateRowGroup();
            for (int column = 0; column < Columns; column++)
            {
                await group.WriteAsync<double>(fields[column], _columns[column]);
            }

            await group.WriteAsync(label, _labels!);
        }
    }

    private static string NameOf(int column) => $"x{column}";

    private static double Draw(Random random, int column)
    {
        if (column < Whole)
        {
            return random.Next(1_000);
        }

        if (column < Short)
        {
            return Math.Round(random.NextDouble() * 1_000, 2);
        }

        return random.NextDouble();
    }
}
