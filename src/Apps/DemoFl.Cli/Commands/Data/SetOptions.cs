using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary>The options of the commands that write data sets; each command gets instances of its own.</summary>
internal sealed class SetOptions
{
    public Option<string> Out { get; } = new PathOption<string>("--out") { Description = "Output folder; must be new or empty.", Required = true, HelpName = "DIR" };

    public Option<string?> Format { get; } = FormatOption();

    public Option<bool> Gzip { get; } = new("--gzip") { Description = "Compress the files with gzip." };

    public Option<bool> KeepColumnOrder { get; } = new("--keep-column-order")
    {
        Description = "Keep a table's label in its column instead of moving it to the end.",
    };

    public Option<bool> Json { get; } = Facts.JsonOption();

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[Out, Format, Gzip, KeepColumnOrder, Json]) command.Add(option);
    }

    /// <summary>Loads a dataset, with the format that the options choose for it. A table is copied cell by cell to CSV.</summary>
    public (TrainTest Set, SetFormat Format) Load(ParseResult parsed, string spec)
    {
        var (name, gzip, keepsOrder) = (parsed.GetValue(Format), parsed.GetValue(Gzip), parsed.GetValue(KeepColumnOrder));
        if (name is null or "csv" && Datasets.IsTable(spec) && Datasets.Copy(spec, keepsOrder) is var (rows, labels))
            return (labels, new CsvFormat(labels.Train, gzip, rows.LabelColumn, rows));
        var set = Datasets.Load(spec);
        return (set, SetFormat.For(set, name, gzip, keepsOrder ? LabelColumn(spec, set) : null));
    }

    private static int? LabelColumn(string spec, TrainTest set)
    {
        // Without a header the label is last already.
        if (set.Train.Names is not { AreGiven: true, Label: { } label }) return null;
        var (path, options) = Datasets.TableOf(spec);
        using var table = TableReader.Open(path, options with { HasNames = true });
        return table.IndexOf(label) is >= 0 and var column ? column : null;
    }

    private static Option<string?> FormatOption()
    {
        var option = new Option<string?>("--format") { Description = "File format. Default: chosen from the shape of the examples." };
        option.AcceptOnlyFromAmong(SetFormat.Names);
        return option;
    }
}
