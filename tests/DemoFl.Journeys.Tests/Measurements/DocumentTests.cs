using System.Text.RegularExpressions;
using DemoFl.Measurements.Bench;
using DemoFl.Measurements.Figures;
using DemoFl.Measurements.Tests.Figures;

namespace DemoFl.Measurements.Tests;

[Long]
public sealed partial class DocumentTests
{
    [Fact]
    public void Documents_EverySuiteAndExperiment_IsThere()
    {
        string[] experiments = [.. FigureCommand.ExperimentsOf(Workshops.CheckedIn).Select(e => e.Name)];
        var named = Pages().SelectMany(page => Only().Matches(File.ReadAllText(page))).ToList();

        Assert.NotEmpty(named);
        Assert.Empty(named.Where(command => !Exists(command)).Select(command => command.Value));

        bool Exists(Match command)
        {
            var known = command.Groups["figures"].Success ? experiments : BenchCommand.SuiteNames;
            return command.Groups["name"].Captures.All(name => known.Contains(name.Value));
        }
    }

    private static IEnumerable<string> Pages() =>
        [.. Directory.EnumerateFiles(Repository.Root, "*.md"), .. PagesIn("docs"), .. PagesIn("src"), .. PagesIn("tools")];

    private static IEnumerable<string> PagesIn(string folder) =>
        Directory.EnumerateFiles(Path.Combine(Repository.Root, folder), "*.md", SearchOption.AllDirectories);

    [GeneratedRegex(@"scripts/bench (suites|(?<figures>figures)) [^`\n]*?--only( (?<name>[a-z][a-z0-9-]*))+", RegexOptions.ExplicitCapture)]
    private static partial Regex Only();
}
