using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Cli.Output;
using DemoFl.Consent;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node log</c>: the owner's record of what left a node, for a person or a program.</summary>
internal sealed class NodeLogCommand
{
    private readonly Option<string?> _name = new("--name") { Description = "The node's name; required if the folder has several nodes." };
    private readonly StateFolderOptions _state = new();
    private readonly Option<bool> _json = new("--json") { Description = "Print the raw JSON lines of the log, including message counts." };
    private readonly Option<bool> _verify = new("--verify") { Description = "Only verify the log's hash chain." };
    private readonly Option<(long First, long Last)?> _rounds = new("--rounds")
    {
        HelpName = "RANGE",
        Description = "Show only rounds A..B; either end may be omitted.",
        CustomParser = result => Range(result.Tokens[0].Value) is { } range ? range : Wrong(result),
    };

    public static Command Create() => new NodeLogCommand().Build();

    private Command Build()
    {
        var command = new Command("log", """
            Show a node's log of outgoing data: joins, keys, announcements, vectors, mask sums and declined rounds. The log is stored
            in the state folder, in node-log/NAME, unless the node runs with --no-log. It never contains update values or key material.

            Examples:
              demofl node log --config node.yaml
              demofl node log --name alice --rounds 10..20
              demofl node log --name alice --verify
              demofl node log --name alice --json
            """) { _name, _state.Folder, _state.Config, _rounds, _json, _verify };
        command.SetAction(parsed =>
        {
            string folder = FolderOf(parsed);
            var content = RecordReader.Read(folder);
            foreach (string problem in content.Problems)
            {
                CommandContext.Current.Error.WriteLine(TextTable.Printable($"Verification failed: {problem}."));
            }

            if (parsed.GetValue(_verify))
            {
                WriteVerdict(parsed, folder, content);
            }
            else
            {
                WriteLines(parsed, content);
            }

            return content.Problems.Count == 0 ? ExitCode.Success : ExitCode.Failed;
        });
        return command;
    }

    private void WriteVerdict(ParseResult parsed, string folder, RecordContent content)
    {
        var last = content.Lines.Count == 0 ? null : content.Lines[^1];
        var facts = new JsonObject
        {
            ["folder"] = folder, ["whole"] = content.Problems.Count == 0, ["lines"] = content.Lines.Count, ["tornBytes"] = content.TornBytes,
            ["last"] = last?.Number, ["sha256"] = last?.Hash.ToString(), ["problems"] = JsonOutput.ArrayOf(content.Problems),
        };
        Facts.Write(parsed, _json, facts, output =>
        {
            if (content.Problems.Count == 0 && last is not null)
            {
                output.WriteLine(TextTable.Printable($"{folder}: {content.Lines.Count} lines verified."));
                output.WriteLine($"Line {last.Number}, the last, has the SHA-256 {last.Hash}. Store it elsewhere to detect later truncation.");
            }
        });
    }

    private void WriteLines(ParseResult parsed, RecordContent content)
    {
        var output = parsed.InvocationConfiguration.Output;
        var lines = parsed.GetValue(_rounds) is { } range
            ? [.. content.Lines.Where(l => l.Fields.ContainsKey(LogField.Round)
                && l.Count(LogField.Round) >= range.First && l.Count(LogField.Round) <= range.Last)]
            : content.Lines;
        if (parsed.GetValue(_json))
        {
            foreach (var line in lines)
            {
                output.WriteLine(line.Fields.ToJsonString());
            }

            return;
        }

        foreach (var line in lines.Where(l => l.Event != LogKind.Sent))
        {
            string at = line.At.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
            output.WriteLine(TextTable.Printable($"{at}  {line.Event,-12}  {RecordText.Of(line)}"));
        }

        output.WriteLine();
        foreach (string total in RecordTotals.Of(lines))
        {
            output.WriteLine(total);
        }
    }

    /// <summary>The folder of the node that is meant.</summary>
    /// <exception cref="CliException">There is none, or more than one.</exception>
    private string FolderOf(ParseResult parsed)
    {
        string keys = _state.Read(parsed);
        string root = Path.Combine(keys, OwnerFolder.Root);
        string[] names = Directory.Exists(root) ? [.. Directory.GetDirectories(root).Select(d => Path.GetFileName(d)).Order(StringComparer.Ordinal)] : [];
        if (parsed.GetValue(_name) is { } name)
        {
            return names.Contains(name)
                ? OwnerFolder.PathOf(keys, name)
                : throw new CliException(TextTable.Printable($"There is no record of a node '{name}' in {root}. Name its folder of keys by --keys; a node with --no-log keeps none."));
        }

        return names switch
        {
            [var only] => OwnerFolder.PathOf(keys, only),
            [] => throw new CliException($"There are no records in {root}. Name a node's folder of keys by --keys; a node with --no-log keeps none."),
            _ => throw new CliException(TextTable.Printable($"There are records of several nodes in {root}. Name one by --name: {string.Join(", ", names)}.")),
        };
    }

    private static (long First, long Last)? Range(string text)
    {
        string[] ends = text.Split("..");
        var (first, last) = ends is [var a, var b] ? (End(a, 0), End(b, long.MaxValue)) : (End(text, -1), End(text, -1));
        return first >= 0 && last >= first ? (first, last) : null;
    }

    private static long End(string text, long open) => text.Length == 0 ? open
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long value) ? value : -1;

    private static (long First, long Last)? Wrong(System.CommandLine.Parsing.ArgumentResult result)
    {
        result.AddError($"--rounds {result.Tokens[0].Value} is not a range such as 10..20, 10.. or ..20.");
        return null;
    }
}
