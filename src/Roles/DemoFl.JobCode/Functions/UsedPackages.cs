using System.Text.RegularExpressions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// Finds the packages that site functions use, in their source. Asking the running code would give it a way to send a site's values to the
/// analyst, past the sum.
/// </summary>
internal static partial class UsedPackages
{
    /// <summary>The environment variable that gives their names to the script which describes an installation.</summary>
    public const string Variable = "DEMOFL_USED_PACKAGES";

    private const int MaxNames = 200;

    /// <summary>The names of packages or of their modules, the declared ones first. Some may only be a comment's words.</summary>
    /// <param name="code">Code with site functions.</param>
    /// <param name="hasTable">Whether they get a table, which in Python is one of pandas.</param>
    public static string[] In(CodeArchive code, bool hasTable)
    {
        var declared = code.Requirements.Select(requirement => Name().Match(requirement).Value);
        var used = code.Entry == CodeArchive.RFunctions ? InR(code) : InPython(code, hasTable);
        return [.. declared.Concat(used).Distinct().Take(MaxNames)];
    }

    private static IEnumerable<string> InR(CodeArchive code) => NamesIn(code, ".R", RUse());

    private static IEnumerable<string> InPython(CodeArchive code, bool hasTable)
    {
        string[] ofRunner = hasTable ? ["numpy", "pandas"] : ["numpy"];
        return ofRunner.Concat(NamesIn(code, ".py", PythonImport()));
    }

    private static IEnumerable<string> NamesIn(CodeArchive code, string extension, Regex use)
    {
        var scripts = code.Files.Where(file => file.Key.EndsWith(extension, StringComparison.OrdinalIgnoreCase));
        var matches = scripts.SelectMany(script => use.Matches(script.Value));
        var names = matches.SelectMany(match => match.Groups["name"].Captures);
        return names.Select(name => name.Value).Where(name => name.Length <= Functions.SiteVersions.MaxLength);
    }

    [GeneratedRegex(@"\A[-_.A-Za-z0-9]+")]
    private static partial Regex Name();

    [GeneratedRegex(
        @"^[\uFEFF \t]*(from +(?<name>[A-Za-z]\w*)[\w.]* +import\b|import +((?<name>[A-Za-z](?>\w*))(?>[\w. ]*)(, *)?)+)",
        RegexOptions.Multiline | RegexOptions.ECMAScript
    )]
    private static partial Regex PythonImport();

    [GeneratedRegex(
        """\b(library|require|requireNamespace)\( *["']?(?<name>[A-Za-z][.A-Za-z0-9]*)|(?<![.\w])(?<name>[A-Za-z](?>[.A-Za-z0-9]*))::"""
    )]
    private static partial Regex RUse();
}
