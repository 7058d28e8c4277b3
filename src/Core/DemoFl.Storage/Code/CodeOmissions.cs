using System.Text.RegularExpressions;

namespace DemoFl.Storage;

/// <summary>The entries of a code's folder that its archive leaves out. The code works with them on its author's disk.</summary>
internal sealed partial class CodeOmissions
{
    private const int NamesShown = 10;

    /// <summary>By relative name, which for a folder ends with a slash.</summary>
    private readonly SortedDictionary<string, string> _reasons = new(StringComparer.Ordinal);

    /// <summary>Names the entries with their reasons; null if there are none.</summary>
    public string? Summary
    {
        get
        {
            var groups = _reasons.GroupBy(entry => entry.Value, entry => entry.Key);
            return _reasons.Count == 0 ? null : string.Join("; ", groups.Select(names => $"{Listed([.. names])} ({names.Key})"));
        }
    }

    public void Add(string name, string reason) => _reasons[name] = reason;

    /// <summary>Tells the author which entries of the folder are left out.</summary>
    public void Report(string folder)
    {
        if (Summary is { } summary)
        {
            DiagnosticSink.Report(NodeCodes.CodeLeftOut.Of($"Left out of the code in {folder}: {summary}."));
        }
    }

    /// <summary>Warns of each entry with a module that the packed files always import.</summary>
    public void WarnOfImports(string folder, IReadOnlyDictionary<string, string> files)
    {
        if (_reasons.Count == 0)
        {
            return;
        }

        var scripts = files.Where(file => file.Key.EndsWith(".py", StringComparison.Ordinal));
        var imports = scripts.SelectMany(script => OmittedImportsIn(script.Key, script.Value, folder));
        foreach (var (importer, module, entry) in imports.DistinctBy(import => import.Entry))
        {
            string text =
                $"{importer} imports {module}, but {entry} is left out of the code ({_reasons[entry]}). "
                + $"To send it, add the line !/{entry} to {Path.Combine(folder, ".gitignore")}.";
            DiagnosticSink.Report(NodeCodes.CodeImportLeftOut.Of(entry, text));
        }
    }

    /// <summary>The files that a script imports, and that the folder has but the archive lacks.</summary>
    private IEnumerable<OmittedImport> OmittedImportsIn(string script, string text, string folder) =>
        from path in ImportedFiles(script, text)
        from entry in _reasons.Keys
        where Covers(entry, path) && File.Exists(Path.Combine(folder, path))
        select new OmittedImport(script, path, entry);

    /// <summary>Whether an entry is this file, or a folder that contains it.</summary>
    private static bool Covers(string entry, string path) =>
        path == entry || (entry.EndsWith('/') && path.StartsWith(entry, StringComparison.Ordinal));

    /// <summary>The files that a file's imports may mean: each module is a file or a package.</summary>
    private static IEnumerable<string> ImportedFiles(string file, string text)
    {
        foreach (string module in ModulesIn(file, text))
        {
            yield return $"{module}.py";
            yield return $"{module}/__init__.py";
        }
    }

    /// <summary>The paths, without an extension, that a file's imports may mean. An indented import may be optional.</summary>
    private static IEnumerable<string> ModulesIn(string file, string text)
    {
        foreach (Match import in Import().Matches(text))
        {
            int levels = import.Groups["dots"].Length;
            var start = levels == 0 ? [] : file.Split('/').SkipLast(levels);
            string[] package = [.. start, .. import.Groups["package"].Value.Split('.', StringSplitOptions.RemoveEmptyEntries)];
            yield return string.Join('/', package);
            foreach (Match name in ImportedName().Matches(import.Groups["names"].Value))
            {
                yield return string.Join('/', [.. package, .. name.Groups[1].Value.Split('.')]);
            }
        }
    }

    private static string Listed(string[] names)
    {
        string shown = string.Join(", ", names.Take(NamesShown));
        return names.Length > NamesShown ? $"{shown} and {names.Length - NamesShown} more" : shown;
    }

    [GeneratedRegex(@"^\uFEFF?(from +(?<dots>\.*)(?<package>[\w.]*) +)?import +(?<names>\([^)]*|[^#;\n]*)", RegexOptions.Multiline)]
    private static partial Regex Import();

    [GeneratedRegex(@"(?:^\(?|,)\s*([\w.]+)")]
    private static partial Regex ImportedName();

    private sealed record OmittedImport(string Importer, string Module, string Entry);
}
