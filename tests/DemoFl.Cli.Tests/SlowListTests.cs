using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Processes;

namespace DemoFl.Cli.Tests;

/// <summary>A slow test that is renamed must not slip into an earlier tier unnoticed.</summary>
public sealed class SlowListTests
{
    [Theory]
    [InlineData("slow.txt")]
    [InlineData("packaging.txt")]
    [InlineData("weekly.txt")]
    public void List_EveryPrefix_MatchesATest(string list)
    {
        string folder = Path.Combine(Repository.Root, "tests");
        string[] tests = [.. Directory.EnumerateFiles(folder, "*Tests*.cs", SearchOption.AllDirectories).SelectMany(NamesIn)];
        var prefixes = File.ReadLines(Path.Combine(folder, list))
            .Where(line => line.Length > 0 && line[0] != '#' && !File.Exists(Path.Combine(Repository.Root, line)));
        string[] stale = [.. prefixes.Where(prefix => !tests.Any(test => test.StartsWith(prefix, StringComparison.Ordinal)))];
        Assert.True(stale.Length == 0, $"No test matches these lines of tests/{list}:\n{string.Join('\n', stale)}");
    }

    [Fact]
    public void QuickRun_Federation_IsNamedInTheScript()
    {
        string test = $"{typeof(RunTests).FullName}.{nameof(RunTests.Run_SmallJob_CommitsItsRoundsAndReportsThem)}";
        Assert.Contains(
            $"federation={test}\n",
            File.ReadAllText(Path.Combine(Repository.Root, "scripts", "test")),
            StringComparison.Ordinal
        );
    }

    private static IEnumerable<string> NamesIn(string file)
    {
        string source = File.ReadAllText(file);
        string[] Captures(string pattern) => [.. Regex.Matches(source, pattern).Select(match => match.Groups[1].Value)];

        // The empty name stands for inherited tests.
        return from space in Captures(@"namespace ([\w.]+);")
            from type in Captures(@"class (\w+Tests)\b")
            from method in Captures(@"public (?:async )?\w+ (\w+)\(").Append("")
            select $"{space}.{type}.{method}";
    }
}
