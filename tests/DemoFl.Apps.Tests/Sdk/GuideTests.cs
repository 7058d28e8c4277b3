using System.Text.RegularExpressions;
using DemoFl.Sdk.Tests.Examples;

namespace DemoFl.Sdk.Tests;

[Collection(nameof(AloneCollection))]
[Slow]
public sealed class GuideTests
{
    private static readonly string Page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "guides", "csharp.md"));

    [Fact]
    public void Guide_EveryExample_IsCompiled()
    {
        string source = Bare(File.ReadAllText(Path.Combine(Repository.Root, "tests", "DemoFl.Apps.Tests", "Sdk", "Examples", "Guide.cs")));
        var examples = Regex.Matches(Page, "(?s)```csharp(.*?)```");
        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Contains(Bare(example.Groups[1].Value), source, StringComparison.Ordinal));

        static string Bare(string code) => Regex.Replace(code, @"(?m)^using [\w. ]+;|[\s,]", "");
    }

    [Journey]
    [Fact]
    public async Task Guide_FirstExample_PrintsTheQuotedOutput() =>
        Assert.Equal(Regex.Match(Page, "(?s)```text\n(.*?)\n```").Groups[1].Value, $"{await Guide.RunAsync()}".ReplaceLineEndings("\n"));
}
