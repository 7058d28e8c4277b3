using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Processes;

namespace DemoFl.Cli.Tests;

/// <summary>A slow test that is renamed must not slip into an earlier tier unnoticed.</summary>
public sealed class SlowListTests
{
    private const string Input = "input: ";

    private static readonly string Folder = Path.Combine(Repository.Root, "tests");

    /// <summary>An input that has moved would never make its check run again.</summary>
    [Fact]
    public void Lists_EveryLine_NamesATestOrAnInput()
    {
        string[] tests = [.. Directory.EnumerateFiles(Folder, "*Tests*.cs", SearchOption.AllDirectories).SelectMany(NamesIn)];
        string[] secondTier = Directory.GetFiles(Path.Combine(Folder, "second-tier"));
        string[] lists = [Path.Combine(Folder, "slow.txt"), Path.Combine(Folder, "weekly.txt"), .. secondTier];

        var entries = lists.SelectMany(File.ReadLines).Where(line => line.Length > 0 && line[0] != '#');

        Assert.All(entries, entry => Assert.True(Exists(entry), $"Nothing matches the line '{entry}'."));

        bool Exists(string entry) =>
            entry.StartsWith("DemoFl.", StringComparison.Ordinal)
                ? tests.Any(test => test.StartsWith(entry, StringComparison.Ordinal))
                : Path.Exists(Path.Combine(Repository.Root, entry.Replace(Input, "", StringComparison.Ordinal)));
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
            from method in Captures(@"(?:public|internal) (?:async )?\w+ (\w+)\(").Append("")
            select $"{space}.{type}.{method}";
    }
}
