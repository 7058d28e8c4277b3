using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests;

/// <summary>
/// Only migrations and the translations of libraries' errors decide by a message's wording. The scan finds a search in a value that is
/// named like a message, and a comparison with a phrase or with a constant that holds one. Two messages may be compared, so that neither
/// is repeated.
/// </summary>
public sealed class MessageTextTests
{
    private const string Message = @"\b\w*(?i:message(Text)?|reason|detail|why|refusal|objection|warning|complaint|failure|error|told)";
    private const string Search = @"\.(Contains|(?i:startsWith|endsWith|indexOf|lastIndexOf)|includes|find|match|search)\(";
    private const string Comparison = $@"(([=!]==?|\bis|\bis not|\bcase) |{Search}|\.Equals\()";
    private const string Phrase = @"(""[^""\n]*([a-z]{2}:? | [a-z]{2})[^""\n]*""|'[a-z ]*([a-z]{2} | [a-z]{2})[a-z ]*')";

    /// <summary>The files that recognise errors which another program or library gives only as text.</summary>
    private static readonly string[] Translations =
    [
        "EthereumErrors.cs",
        "KestrelErrors.cs",
        "PostgresErrors.cs",
        "RuntimeErrors.cs",
        "SqliteErrors.cs",
        "YamlErrors.cs",
        "_migration.py",
        "program_errors.py",
    ];

    /// <summary>Lines that resemble such a decision, by file and by a part of the line.</summary>
    private static readonly (string File, string Code)[] Harmless =
    [
        // They leave out a text that another one already quotes, whatever it says.
        ("Refusals.cs", "message.Contains(advice"),
        ("LocalTrainers.cs", "failure.Contains(line"),
        // The tags of line formats between our processes, and of HTTP.
        ("LocalTrainers.cs", "line.StartsWith(Ready"),
        ("LocalTrainers.cs", "line.StartsWith(Failed"),
        ("AccessProbe.cs", "line.StartsWith(UnreadablePrefix"),
        ("SlurmLink.cs", "line.StartsWith(Greeting"),
        ("RemoteRuntime.cs", "line == StartedLine"),
        ("RemoteRuntime.cs", "line.StartsWith(RefusedPrefix"),
        ("RemoteRuntime.cs", "line.StartsWith(UnenforcedPrefix"),
        ("PageAccess.cs", "\"Bearer \""),
        ("Authenticator.cs", "StartsWith(Scheme"),
        ("AdminToken.cs", "StartsWith(Scheme"),
        // The stored forms of an owner's requests and of the disclosure log's entries.
        ("StoredPlanDetails.cs", "Harmless"),
        ("StoredPlanDetails.cs", "NewFinding"),
        ("SiteRequests.cs", "question.Terms.StartsWith("),
        ("DisclosureKeys.cs", "CohortFlows"),
        ("CodeEntries.cs", "question.Text.StartsWith("),
        ("PreparationEntries.cs", "question.Text.StartsWith("),
        // The name of another program's option.
        ("CodeRuntimes.cs", "\"--size \""),
        // The contents of files, and the names of units and curves.
        ("UnsupportedFormat.cs", "SQLite format 3"),
        ("SchemaText.cs", "FixedScaleGuard"),
        ("TreeLogReader.cs", "TreeLogWriter.Name"),
        ("SignedRoster.cs", "SignatureMark"),
        ("KitTemplates.cs", "CommonPart"),
        ("KitTemplates.cs", "CodePart"),
        ("KitFolder.cs", "CodePart"),
        ("PageHead.cs", "head.Contains(Policy"),
        ("TableColumns.cs", "PandasName"),
        ("MissingCodes.cs", "not {c}"),
        ("history.py", "boosting round"),
        ("Unit.cs", "mass in volume"),
        ("UnitName.cs", "\" in\""),
        ("UnitsRow.cs", "\"in \""),
        ("JobCurves.cs", "\"training \""),
    ];

    private static readonly Regex Decision = new(
        string.Join(
            '|',
            $@"{Message}(""\]|\(\))?[!?)]*(\.\w+\([^()]*\))?{Search}",
            $@"{Comparison}[$f]?{Phrase}",
            $@"^\s*{Phrase} (=>|when|or) ",
            $@"\b(if|and|or|return) f?{Phrase} (not )?in ",
            $@"([""']|(\b(if|and|or|not|return) |\()[\w.]+) (not )?in (str\(|[\w.\[""]*{Message}\b)",
            $@"(\.(IsMatch|Match|test|exec)\(|\bre\.(search|match|fullmatch)\(.*, (str\()?)[\w.]*{Message}\b"
        ),
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    );

    private static readonly Regex Constant = new($@"const string (?<name>\w+) =\s+\$?{Phrase}");
    private static readonly Regex Operand = new(
        $@"({Comparison}|\bor |^\s+(?=[\w.]+ =>))(\w+\.)*?(?<name>([A-Z]\w*\.)?[A-Z]\w*)\b(?![.(])",
        RegexOptions.ExplicitCapture | RegexOptions.Compiled
    );

    [Slow]
    [Fact]
    public void Source_OutsideMigrations_NeverDecidesByAMessagesText()
    {
        string[] skipped = ["/obj/", "/bin/", "/python/tests/", "/python/examples/"];
        var sources = Directory
            .EnumerateFiles(Path.Combine(Repository.Root, "src"), "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Repository.Root, path).Replace('\\', '/'))
            .Where(path => Path.GetExtension(path) is ".cs" or ".js" or ".py" && !skipped.Any(path.Contains))
            .ToDictionary(path => path, path => File.ReadAllText(Path.Combine(Repository.Root, path)));

        string[] found = [.. DecisionsIn(sources)];

        Assert.True(found is [], $"Decide by a type, or move the recognition to a migration:\n{string.Join('\n', found)}");
    }

    [Theory]
    [InlineData("_ when text.Contains(\" failed\", StringComparison.Ordinal) => 1,")]
    [InlineData("when (e.Message.Contains(settings.Folder))")]
    [InlineData("return complaint.TrimEnd('.').Contains(stop);")]
    [InlineData("if (text == \"it has no examples\")")]
    [InlineData("    \"it has no examples\" => 1,")]
    [InlineData("if (text == Reasons.Slow)")]
    [InlineData("    Reasons.Slow => 1,")]
    [InlineData("job.Waiting is not (\"\" or Slow)")]
    [InlineData("Pattern().IsMatch(e.Status.Detail)")]
    [InlineData("if (node.why.includes(word))")]
    [InlineData("if (row.text === 'not connected')")]
    [InlineData("if (/slow/.test(job.reason))")]
    [InlineData("if \"has an open question\" in line:")]
    [InlineData("if \"budget\" in str(e):")]
    [InlineData("if event[\"reason\"].startswith(word):")]
    [InlineData("if any(option in message for option in FOLLOW):")]
    [InlineData("if re.search(pattern, str(error)):")]
    public void Scan_EachWayToDecide_IsFound(string line) =>
        Assert.Single(DecisionsIn(new() { ["Reasons.cs"] = $"const string Slow = \"too slow\";\n{line}" }));

    private static IEnumerable<string> DecisionsIn(Dictionary<string, string> sources)
    {
        var phrases = sources
            .SelectMany(source => Constant.Matches(source.Value), (source, constant) => $"{TypeOf(source.Key)}.{constant.Groups["name"]}")
            .ToHashSet();
        return from source in sources
            where !source.Key.Contains("/Migration/", StringComparison.Ordinal)
            let file = Path.GetFileName(source.Key)
            where !Translations.Contains(file)
            from line in source.Value.Split('\n').Index()
            where line.Item.TrimStart() is not (['/', '/' or '*', ..] or ['#', ..])
            where Decision.IsMatch(line.Item) || Operand.Matches(line.Item).Any(operand => IsPhrase(file, operand.Groups["name"].Value))
            where !Harmless.Any(known => known.File == file && line.Item.Contains(known.Code, StringComparison.Ordinal))
            select $"{source.Key}:{line.Index + 1}: {line.Item.Trim()}";

        bool IsPhrase(string file, string name) => phrases.Contains(name) || phrases.Contains($"{TypeOf(file)}.{name}");
    }

    private static string TypeOf(string path) => Path.GetFileName(path).Split('.')[0];
}
