using System.Reflection;
using System.Text.RegularExpressions;
using DemoFl.Diagnostics;

namespace DemoFl.Cli.Tests.Warnings;

public sealed class DiagnosticCatalogTests
{
    private static readonly string Root = Path.Combine(Repository.Root, "src");

    private static IEnumerable<FieldInfo> Declarations =>
        typeof(Diagnostic).Assembly.GetTypes().SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.Static)).Where(IsCode);

    [Fact]
    public void Codes_All_AreInTheCatalogueUnderUniqueNames()
    {
        string[] names = [.. DiagnosticCatalog.All.Select(code => code.Name)];

        Assert.NotEmpty(names);
        Assert.Distinct([.. names, .. RetiredCodes.Names]);
        Assert.Empty(Declarations.Select(NameOf).Except(names));
        Assert.All(names, name => Assert.Matches("^[a-z][a-z0-9]*(-[a-z0-9]+)*$", name));
    }

    [Fact]
    public void Codes_All_HaveWholeSentences()
    {
        var texts = DiagnosticCatalog.All.SelectMany(code => new[] { code.Explanation, code.Remedy });

        Assert.All(texts, text => Assert.Matches(@"^[A-Z`].+\.$", text));
    }

    [Fact]
    public void Codes_All_HaveAnOrigin()
    {
        var scripts = Directory.EnumerateFiles(Path.Combine(Root, "python", "demofl"), "*.py", SearchOption.AllDirectories);
        var inPython = MatchesIn(scripts.Where(path => Path.GetFileName(path) != "_codes.py"), "(?<=\")[a-z0-9-]+(?=\")");
        var inCSharp = MatchesIn(Sources(), @"\b\w+Codes\s*\.\w+");

        var unused = Declarations.Where(declared => !inCSharp.Contains($"{declared.DeclaringType!.Name}.{declared.Name}"));

        Assert.Empty(unused.Select(NameOf).Except(inPython).Except(CodesInR()));
    }

    [Fact]
    public void Codes_OfTheRPackage_AreInTheCatalogue()
    {
        Assert.NotEmpty(CodesInR());
        Assert.Empty(CodesInR().Except(DiagnosticCatalog.All.Select(code => code.Name)));
    }

    /// <summary>A warning that is printed by hand has no code, so scripts can neither fail on it nor ignore it.</summary>
    [Fact]
    public void Sources_OutsideMigration_SpellNoWarningByHand()
    {
        string[] files = [.. Sources().Where(path => Regex.IsMatch(File.ReadAllText(path), "\"[^\"\n]*(Warning: |WARNING)"))];

        // The reader of earlier releases' pages has one, which shows that the search works.
        Assert.NotEmpty(files);
        Assert.All(files, path => Assert.Equal("Migration", Path.GetFileName(Path.GetDirectoryName(path))));
    }

    private static HashSet<string> CodesInR() =>
        MatchesIn(Directory.EnumerateFiles(Path.Combine(Root, "r", "R"), "*.R"), "(?<=\\bcode = \")[a-z-]+(?=\")");

    private static bool IsCode(FieldInfo declared) => declared.FieldType == typeof(DiagnosticCode);

    private static string NameOf(FieldInfo declared) => ((DiagnosticCode)declared.GetValue(null)!).Name;

    private static HashSet<string> MatchesIn(IEnumerable<string> paths, string pattern) =>
        [.. paths.SelectMany(path => Regex.Matches(File.ReadAllText(path), pattern)).Select(hit => Regex.Replace(hit.Value, @"\s", ""))];

    private static IEnumerable<string> Sources() =>
        Directory
            .EnumerateFiles(Root, "*.cs", SearchOption.AllDirectories)
            .Where(path => Path.GetRelativePath(Root, path).Split(Path.DirectorySeparatorChar) is not [_, _, "bin" or "obj", ..]);
}
