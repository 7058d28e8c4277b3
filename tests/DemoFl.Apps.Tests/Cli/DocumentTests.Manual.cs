using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests;

/// <summary>The manual as a whole describes today's product, and makes a complete site.</summary>
public sealed partial class DocumentTests
{
    private static readonly string Docs = Path.Combine(Repository.Root, "docs");

    private static readonly string[] GeneratedPages =
    [
        "benchmark-tables.md",
        "cli.md",
        "csharp-api.md",
        "diagnostics.md",
        "job-keys.md",
        "metrics.md",
        "policy-keys.md",
        "python-api.md",
        "who-learns-what.md",
    ];

    private static IEnumerable<string> Pages => Directory.EnumerateFiles(Docs, "*.md", SearchOption.AllDirectories);

    private static IEnumerable<string> WrittenPages => Pages.Where(page => !GeneratedPages.Contains(Path.GetFileName(page)));

    [Fact]
    public void Manual_EarlierReleases_AppearOnlyOnTheUpgradingPage()
    {
        var mentions =
            from page in WrittenPages.Append(Path.Combine(Repository.Root, "README.md"))
            where Path.GetFileName(page) != "upgrading.md"
            from mention in EarlierRelease().Matches(File.ReadAllText(page))
            select $"{Path.GetFileName(page)}: {mention.Value}";

        Assert.Empty(mentions);
    }

    /// <summary>The site has only the files of that folder.</summary>
    [Fact]
    public void Manual_EveryRelativeLink_StaysInDocs() =>
        Assert.Empty(
            from page in Pages
            from link in Link().Matches(WithoutCode(File.ReadAllText(page))).Select(m => m.Groups["to"].Value)
            where !Path.GetFullPath(link, Path.GetDirectoryName(page)!).StartsWith(Docs, StringComparison.Ordinal)
            select $"{Path.GetFileName(page)}: {link}"
        );

    /// <summary>MkDocs reports a page that its navigation omits, but does not fail for it.</summary>
    [Fact]
    public void Site_EveryPage_IsInTheNavigation()
    {
        var listed = PageName().Matches(File.ReadAllText(Path.Combine(Repository.Root, "mkdocs.yml")));
        Assert.Empty(Pages.Except(listed.Select(m => Path.GetFullPath(m.Value, Docs))));
    }

    [GeneratedRegex(@"[\w/-]+\.md")]
    private static partial Regex PageName();

    [GeneratedRegex(
        @"\breleases?[\s-]+[1-3]\b|\b(earlier|older|previous)\s+(release|node|server|peer)|\bversion\s+0\.[1-3]\b",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture
    )]
    private static partial Regex EarlierRelease();
}
