using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace DemoFl.Cli.Tests;

/// <summary>The paths, links and commands in the documentation exist.</summary>
public sealed partial class DocumentTests
{
    /// <summary>Beyond that nobody reads it to the end.</summary>
    private const int MostWordsOfReadme = 1_000;

    private static readonly string[] NotOurs = ["bin", "obj", "node_modules"];

    /// <summary>Every Markdown file of the repository, by its path in it.</summary>
    public static TheoryData<string> Documents =>
        [
            .. Directory
                .EnumerateFiles(Repository.Root, "*.md")
                .Concat(
                    new[] { "deploy", "docs", "src", "tests", "tools" }.SelectMany(f =>
                        Directory.EnumerateFiles(Path.Combine(Repository.Root, f), "*.md", SearchOption.AllDirectories)
                    )
                )
                .Select(f => Path.GetRelativePath(Repository.Root, f))
                .Where(f => !f.Split(Path.DirectorySeparatorChar).Intersect(NotOurs).Any())
                .Order(StringComparer.Ordinal),
        ];

    [Theory]
    [MemberData(nameof(Documents))]
    public void Document_EveryRelativeLink_LeadsToSomething(string document)
    {
        string path = Path.Combine(Repository.Root, document);
        foreach (string link in Link().Matches(WithoutCode(File.ReadAllText(path))).Select(m => m.Groups["to"].Value))
        {
            string[] parts = link.Split('#');
            string target = parts[0].Length == 0 ? path : Path.GetFullPath(Path.Combine(Path.GetDirectoryName(path)!, parts[0]));
            Assert.True(Path.Exists(target), $"{document} links to {link}, which is not there.");
            Assert.True(
                parts.Length == 1 || AnchorsOf(target).Contains(parts[1]),
                $"{document} links to {link}, and there is no such heading."
            );
        }
    }

    [Theory]
    [MemberData(nameof(Documents))]
    public void Document_EveryFileOfTheRepository_IsThere(string document) =>
        Assert.All(FileName().Matches(File.ReadAllText(Path.Combine(Repository.Root, document))).Select(m => m.Value), file =>
            Assert.True(Path.Exists(Path.Combine(Repository.Root, file)), file)
        );

    [Theory]
    [MemberData(nameof(Documents))]
    public void Document_EveryCommandLine_IsOneOfTheProgram(string document) => Assert.All(CommandsOf(document), line =>
        {
            // The splitter knows only double quotes, so those within single ones are dropped.
            string quoted = string.Join('"', line.Split('\'').Select((part, index) => index % 2 == 0 ? part : part.Replace('"', ' ')));
            var errors = CommandLine.Parse([.. CommandLineParser.SplitCommandLine(quoted)]).Errors.Select(e => e.Message);
            bool hasFile = line.Contains("--config", StringComparison.Ordinal);
            Assert.DoesNotContain(errors, error => !(hasFile && error.EndsWith("is required.", StringComparison.Ordinal)));
        });

    [Theory]
    [InlineData("docs/start", 6)]
    [InlineData("docs/operate", 18)]
    public void Document_ForUsers_HasCommandLines(string section, int atLeast) =>
        Assert.InRange(Directory.GetFiles(Path.Combine(Repository.Root, section)).Sum(p => CommandsOf(p).Length), atLeast, int.MaxValue);

    [Fact]
    public void Index_EveryPage_IsListed()
    {
        string docs = Path.Combine(Repository.Root, "docs"),
            index = Path.Combine(docs, "README.md");
        var listed = Link().Matches(File.ReadAllText(index)).Select(m => Path.GetFullPath(m.Groups["to"].Value, docs)).Append(index);
        Assert.Empty(Directory.EnumerateFiles(docs, "*.md", SearchOption.AllDirectories).Except(listed));
    }

    [Fact]
    public void Readme_Length_IsBounded() =>
        Assert.InRange(
            File.ReadAllText(Path.Combine(Repository.Root, "README.md")).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length,
            1,
            MostWordsOfReadme
        );

    /// <summary>The dependency table in docs/develop/architecture.md matches the project references.</summary>
    [Fact]
    public void Architecture_References_AreTheProjects()
    {
        var rows = ProjectRow().Matches(File.ReadAllText(Path.Combine(Repository.Root, "docs", "develop", "architecture.md")));
        Assert.Equal(
            Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.csproj", SearchOption.AllDirectories).Count(),
            rows.Count
        );
        Assert.All(rows, row =>
        {
            string name = row.Groups["name"].Value;
            var project = XDocument.Load(Path.Combine(Repository.Root, "src", name, $"{name}.csproj"));
            var references = project
                .Descendants("ProjectReference")
                .Select(r => Path.GetFileNameWithoutExtension(r.Attribute("Include")!.Value.Replace('\\', '/')));
            Assert.Equal(
                references.Order(StringComparer.Ordinal),
                row.Groups["references"]
                    .Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                    .Select(r => $"DemoFl.{r}")
                    .Order(StringComparer.Ordinal)
            );
        });
    }

    /// <summary>Commands in code blocks only, since inline mentions may omit arguments.</summary>
    private static string[] CommandsOf(string document) =>
        [
            .. Command()
                .Matches(Continuation().Replace(File.ReadAllText(Path.Combine(Repository.Root, document)), " "))
                .Select(m => m.Groups["line"].Value),
        ];

    /// <summary>GitHub's anchors for a file's headings.</summary>
    private static HashSet<string> AnchorsOf(string path) =>
        [
            .. Heading()
                .Matches(WithoutCode(File.ReadAllText(path)))
                .Select(m => NoLetter().Replace(m.Groups["text"].Value.Trim().ToLowerInvariant(), "").Replace(' ', '-')),
        ];

    private static string WithoutCode(string text) => Block().Replace(text, "");

    [GeneratedRegex(@"(\]\(| (href|src)="")(?<to>(?!\w+:)[^)""\s]+)[)""]", RegexOptions.ExplicitCapture)]
    private static partial Regex Link();

    [GeneratedRegex("^#+ (?<text>.+)$", RegexOptions.ExplicitCapture | RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NoLetter();

    [GeneratedRegex("^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(
        @"(?<![\w/.-])(deploy|scripts|protos|docs|src/DemoFl|tests/DemoFl|tools/DemoFl)[/.][\w/.-]*\w",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex FileName();

    [GeneratedRegex(@" *\\\n *")]
    private static partial Regex Continuation();

    /// <summary>A command up to its redirection, comment or explanation, unless it ends in an ellipsis.</summary>
    [GeneratedRegex(
        @"^ *demofl (?<line>(?>[a-z]+( ('[^'\n]*'|[^\s>&|#]+))+))(?<!\.\.\.)",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline
    )]
    private static partial Regex Command();

    [GeneratedRegex(@"^\| `(?<name>DemoFl\.\w+)` \| (?<references>[^|]*)\|", RegexOptions.ExplicitCapture | RegexOptions.Multiline)]
    private static partial Regex ProjectRow();
}
