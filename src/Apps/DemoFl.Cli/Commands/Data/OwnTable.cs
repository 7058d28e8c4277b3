using System.CommandLine;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary>A table argument: a path followed by comma-separated read options, as in <c>--data FILE</c>.</summary>
/// <param name="Spec">The argument without <c>csv:</c> and <c>mapping=</c>.</param>
/// <param name="Path">The file.</param>
/// <param name="Options">The read options.</param>
/// <param name="Mapping">Path of the mapping file, or null.</param>
internal sealed record OwnTable(string Spec, string Path, TableOptions Options, string? Mapping)
{
    private const string MappingKey = "mapping=";

    public static Argument<string> Argument() =>
        new("FILE")
        {
            Description = "Table: CSV, Excel, Parquet or a query (.sql). Append read options such as ,sheet=May or ,decimal=comma.",
        };

    public static OwnTable Of(string argument)
    {
        var (path, options) = Datasets.TableOf(argument);
        var pieces = (argument.StartsWith("csv:", StringComparison.Ordinal) ? argument[4..] : argument).Split(',');
        var mapping = Array.FindLast(pieces, p => p.StartsWith(MappingKey, StringComparison.Ordinal));
        return new OwnTable(
            string.Join(',', pieces.Where(p => p != mapping)),
            path,
            options,
            mapping is null ? null : HomePath.Locate(mapping[MappingKey.Length..])
        );
    }

    /// <summary>The shell-quoted <c>--data</c> option that makes a node train on this table.</summary>
    public string DataOption(string? mapping)
    {
        string spec = $"{(Datasets.IsTable(Spec) ? "" : "csv:")}{Spec}{(mapping is null ? "" : $",mapping={mapping}")}";
        return $"--data {(spec.All(c => char.IsAsciiLetterOrDigit(c) || "/\\._-,:=+@~".Contains(c, StringComparison.Ordinal)) ? spec : $"'{spec.Replace("'", "'\\''", StringComparison.Ordinal)}'")}";
    }
}
