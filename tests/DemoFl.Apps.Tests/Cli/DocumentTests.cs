using System.CommandLine.Parsing;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests;

/// <summary>The command lines in the documents are those of the program. scripts/lint checks their links and paths.</summary>
public sealed partial class DocumentTests
{
    private static readonly string[] Folders = ["deploy", "docs", "src", "tests", "tools"];
    private static readonly string[] NotOurs = ["bin", "obj", "node_modules"];

    [Fact]
    public void Documents_EveryCommandLine_IsOneOfTheProgram()
    {
        // A shell function's command is incomplete without the function's arguments.
        string[] lines = [.. Documents().SelectMany(CommandsOf).Where(line => !line.Contains("$@", StringComparison.Ordinal))];

        Assert.InRange(lines.Length, 24, int.MaxValue);
        Assert.All(lines, line => Assert.Empty(ErrorsOf(line)));
    }

    private static IEnumerable<string> ErrorsOf(string line)
    {
        // The splitter knows only double quotes, so those within single ones are dropped.
        string quoted = string.Join('"', line.Split('\'').Select((part, index) => index % 2 == 0 ? part : part.Replace('"', ' ')));
        var errors = CommandLine.Parse([.. CommandLineParser.SplitCommandLine(quoted)]).Errors.Select(e => e.Message);
        bool hasFile = line.Contains("--config", StringComparison.Ordinal);
        return errors.Where(error => !(hasFile && error.EndsWith("is required.", StringComparison.Ordinal)));
    }

    private static IEnumerable<string> Documents()
    {
        var nested =
            from folder in Folders
            from file in Directory.EnumerateFiles(Path.Combine(Repository.Root, folder), "*.md", SearchOption.AllDirectories)
            where !Path.GetRelativePath(Repository.Root, file).Split(Path.DirectorySeparatorChar).Intersect(NotOurs).Any()
            select file;
        return Directory.EnumerateFiles(Repository.Root, "*.md").Concat(nested);
    }

    /// <summary>Commands in code blocks only, since inline mentions may omit arguments.</summary>
    private static IEnumerable<string> CommandsOf(string path) =>
        Command().Matches(Continuation().Replace(File.ReadAllText(path), " ")).Select(m => m.Groups["line"].Value);

    [GeneratedRegex(@" *\\\n *")]
    private static partial Regex Continuation();

    /// <summary>A command up to its redirection, comment or explanation, unless it ends in an ellipsis.</summary>
    [GeneratedRegex(
        @"^ *demofl (?<line>(?>[a-z]+( ('[^'\n]*'|[^\s>&|#]+))+))(?<!\.\.\.)",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline
    )]
    private static partial Regex Command();
}
