using System.Text.RegularExpressions;
using DemoFl.Measurements.Bench;
using DemoFl.Measurements.Figures;
using DemoFl.Measurements.Tests.Figures;

namespace DemoFl.Measurements.Tests;

/// <summary>No figure in the documents without a command that makes it, and none twice: as much of that as a program can see.</summary>
[Long]
public sealed partial class DocumentTests
{
    private static readonly string[] Results =
    [
        .. new[]
        {
            "docs/reference/benchmarks.md",
            "docs/reference/benchmark-tables.md",
            "docs/develop/testing.md",
            "tools/bench/DemoFl.Measurements/README.md",
            "tools/chaos/DemoFl.Chaos/README.md",
        }.Select(page => Path.GetFullPath(page, Repository.Root)),
    ];

    private static readonly string Page = string.Join('\n', Results.Select(File.ReadAllText));

    private static readonly string[] Others =
    [
        .. Directory
            .EnumerateFiles(Repository.Root, "*.md")
            .Concat(Directory.EnumerateFiles(Path.Combine(Repository.Root, "docs"), "*.md", SearchOption.AllDirectories))
            .Except(Results)
            .Concat(Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "README.md", SearchOption.AllDirectories))
            .Select(File.ReadAllText),
    ];

    [Fact]
    public void Documents_EverySuiteAndExperiment_IsThere()
    {
        string[] experiments = [.. FigureCommand.ExperimentsOf(Workshops.CheckedIn).Select(e => e.Name)];
        var named = Others.Append(Page).SelectMany(text => Only().Matches(text)).ToList();

        Assert.NotEmpty(named);
        Assert.Empty(
            named
                .Where(m => !(m.Groups["figures"].Success ? experiments : BenchCommand.SuiteNames).Contains(m.Groups["name"].Value))
                .Select(m => m.Value)
        );
    }

    [Fact]
    public void Measurements_EveryRowOfABenchmark_StandsOnce()
    {
        string[] names =
        [
            .. BenchTable()
                .Matches(Page)
                .SelectMany(t => t.Groups["row"].Captures)
                .SelectMany(row => Name().Matches(row.Value.Split('|')[1]))
                .Select(m => m.Value),
        ];

        Assert.NotEmpty(names);
        Assert.Empty(names.CountBy(name => name).Where(n => n.Value > 1).Select(n => n.Key));
    }

    /// <summary>Other pages link to an accuracy. What their examples print is their own.</summary>
    [Fact]
    public void Measurements_EveryAccuracy_StandsNowhereElse()
    {
        string[] measured = [.. Percentage().Matches(Page).Select(m => m.Value)];

        Assert.NotEmpty(measured);
        Assert.Empty(Others.SelectMany(text => Percentage().Matches(Block().Replace(text, ""))).Select(m => m.Value).Intersect(measured));
    }

    [GeneratedRegex(@"scripts/(bench|(?<figures>figures)) [^`\n]*?--only (?<name>[a-z][a-z0-9-]*)", RegexOptions.ExplicitCapture)]
    private static partial Regex Only();

    [GeneratedRegex(@"^\| row \|.*\n(?<row>\|.*\n)+", RegexOptions.ExplicitCapture | RegexOptions.Multiline)]
    private static partial Regex BenchTable();

    [GeneratedRegex("`[^`]+`")]
    private static partial Regex Name();

    [GeneratedRegex(@"\d+\.\d+ %")]
    private static partial Regex Percentage();

    [GeneratedRegex("^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
