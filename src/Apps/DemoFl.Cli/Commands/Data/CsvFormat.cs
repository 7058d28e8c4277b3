using System.Globalization;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary>
/// A table for each part, label last unless its column is given. Numbers are written so that they read back as the same floats. What came from a table keeps its columns' names, its values and its classes'
/// names; anything else is flat: images come back as rows. With a <see cref="TableCopy"/>, the cells are the source's own.
/// </summary>
internal sealed class CsvFormat(Dataset set, bool gzip, int? labelColumn = null, TableCopy? copy = null) : SetFormat
{
    private readonly IReadOnlyList<string>? _classes = set.Names?.Classes;
    private readonly int _labelColumn = labelColumn ?? set.Input.Length;

    public override string Name => "csv";

    // Values that nobody scaled, or that somebody had scaled, are to be taken as they are.
    public override string SpecOf(string folder) =>
        $"csv:{TrainPath(folder)}{(gzip ? ".gz" : "")},test=0{(set.Unscaled is null || set.Unscaled == set ? ",scale=none" : "")},classes={new ClassList(set.Classes, _classes)}"
        + (_labelColumn < set.Input.Length ? $",label={set.Names!.Label}" : "")
        + copy?.Mark switch { DecimalMark.Comma => ",decimal=comma", DecimalMark.Point => ",decimal=point", _ => "" };

    public override Dataset Share(Dataset data, int[] indices) => copy is null ? data.Subset(indices) : data.Unscaled!.View(indices);

    public override void Write(string folder, TrainTest set)
    {
        WritePart(TrainPath(folder), set.Train);
        if (set.Test.Count > 0) WritePart(Path.Combine(folder, "test.csv"), set.Test);
    }

    protected override string? Objection(Dataset data) =>
        data.Input.Length < TableReader.MaxColumns
            ? null
            : $"its examples have {data.Input.Length} values, a table at most {TableReader.MaxColumns} with the label; use smaller ones";

    private static string TrainPath(string folder) => Path.Combine(folder, "train.csv");

    private void WritePart(string path, Dataset part) => WriteFile(path, gzip, file =>
    {
        var data = part.Unscaled ?? part;
        if (copy is not null)
        {
            copy.Write(file, data);
            return;
        }

        using var text = new StreamWriter(file, leaveOpen: true) { NewLine = "\n" };
        var names = data.Names?.Features ?? [.. Enumerable.Range(1, data.Input.Length).Select(column => $"x{column}")];
        List<string> cells = [.. names.Select(FormulaGuard.Cell)];
        WriteRow(FormulaGuard.Cell(data.Names?.Label ?? "label"));
        string[] labels = [.. Enumerable.Range(0, data.Classes).Select(label => label < _classes?.Count ? FormulaGuard.Cell(_classes[label]) : $"{label}")];
        for (var i = 0; i < data.Count; i++)
        {
            foreach (var value in data.FeaturesOf(i)) cells.Add(value.ToString("R", CultureInfo.InvariantCulture));
            WriteRow(labels[data.LabelOf(i)]);
        }

        void WriteRow(string label)
        {
            cells.Insert(_labelColumn, label);
            text.WriteLine(string.Join(',', cells));
            cells.Clear();
        }
    });
}
