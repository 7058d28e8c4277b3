using System.Text.RegularExpressions;

namespace DemoFl.Relay.Tests.Pages;

public sealed partial class ConsoleModuleTests
{
    /// <summary>In a cycle, the module that loads first decides whether the others' constants are initialised in time.</summary>
    [Fact]
    public void Imports_OfTheConsolesModules_HaveNoCycle()
    {
        var imports = Directory
            .GetFiles(Path.Combine(Repository.Root, "src", "Roles", "DemoFl.Relay", "Console"), "*.js")
            .ToDictionary(path => Path.GetFileName(path), ImportsOf);
        Assert.Contains("words.js", imports["jobs.js"]);

        // Removing the modules whose imports are all gone leaves those that are in a cycle or depend on one.
        while (imports.Keys.FirstOrDefault(module => !imports[module].Any(imports.ContainsKey)) is { } loaded)
        {
            imports.Remove(loaded);
        }

        Assert.Empty(imports.Keys);
    }

    private static string[] ImportsOf(string path) => [.. Import().Matches(File.ReadAllText(path)).Select(match => match.Groups[1].Value)];

    [GeneratedRegex("""\b(?:from|import)\s*['"]\./([^'"]+)['"]""")]
    private static partial Regex Import();
}
