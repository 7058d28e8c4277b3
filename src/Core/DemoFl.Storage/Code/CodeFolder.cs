using System.Text.RegularExpressions;

namespace DemoFl.Storage;

/// <summary>Lists a folder's files, except hidden ones, Python's caches, and those that a <c>.gitignore</c> names.</summary>
internal static partial class CodeFolder
{
    private const string IgnoreFile = ".gitignore";

    /// <summary>The relative names, with slashes.</summary>
    /// <param name="path">The folder.</param>
    /// <param name="leftOut">Receives the files and folders that are skipped, as far as the names have been enumerated.</param>
    /// <exception cref="InvalidDataException">One is a link.</exception>
    public static IEnumerable<string> NamesIn(string path, CodeOmissions leftOut)
    {
        var folder = new DirectoryInfo(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
        return NamesIn(folder, prefix: "", RulesAbove(folder), leftOut);
    }

    private static IEnumerable<string> NamesIn(DirectoryInfo folder, string prefix, Rule[] inherited, CodeOmissions leftOut)
    {
        Rule[] rules = [.. inherited, .. RulesIn(folder)];
        foreach (var entry in folder.EnumerateFileSystemInfos())
        {
            if (entry.Name is ".git" or IgnoreFile or CodeArchive.CacheFolder)
            {
                continue;
            }

            string name = prefix + entry.Name;
            string shown = entry is DirectoryInfo ? $"{name}/" : name;
            if (entry.Name is ['.', ..])
            {
                leftOut.Add(shown, "hidden");
                continue;
            }

            if (Array.FindLast(rules, rule => rule.Matches(entry)) is { Ignores: true } rule)
            {
                leftOut.Add(shown, $"ignored by {Path.Combine(rule.Folder, IgnoreFile)}");
                continue;
            }

            if (entry.LinkTarget is not null)
            {
                throw CodeArchive.Refusal(name, "is a link");
            }

            foreach (string found in entry is DirectoryInfo inner ? NamesIn(inner, $"{name}/", rules, leftOut) : [name])
            {
                yield return found;
            }
        }
    }

    /// <summary>The rules of the enclosing folders, if they belong to a git repository.</summary>
    private static Rule[] RulesAbove(DirectoryInfo folder)
    {
        var parents = new Stack<DirectoryInfo>();
        while (!Path.Exists(Path.Combine(folder.FullName, ".git")))
        {
            if (folder.Parent is null)
            {
                return [];
            }

            folder = folder.Parent;
            parents.Push(folder);
        }

        return [.. parents.SelectMany(RulesIn)];
    }

    private static IEnumerable<Rule> RulesIn(DirectoryInfo folder)
    {
        string path = Path.Combine(folder.FullName, IgnoreFile);
        string[] lines = File.Exists(path) ? File.ReadAllLines(path) : [];
        foreach (string line in lines.Select(line => line.TrimEnd()).Where(line => line is [not '#', ..]))
        {
            bool ignores = line[0] != '!';
            string glob = (ignores ? line : line[1..]).TrimEnd('/');
            string anchored = glob.Contains('/') ? glob.TrimStart('/') : $"**/{glob}";
            var pattern = new Regex($@"\A{Token().Replace(anchored, token => PatternOf(token.Value))}\z");
            yield return new Rule(folder.FullName, pattern, ignores, OnlyFolders: line.EndsWith('/'));
        }
    }

    private static string PatternOf(string token) =>
        token switch
        {
            "**/" => "(.*/)?",
            "**" => ".*",
            "*" => "[^/]*",
            "?" => "[^/]",
            ['[', '!', _, .., ']'] => $"[^{token[2..]}",
            ['[', .., ']'] => token,
            _ => Regex.Escape(token[^1..]),
        };

    [GeneratedRegex(@"\*\*/?|\[[^\]\[\\]+\]|\\?.")]
    private static partial Regex Token();

    private sealed record Rule(string Folder, Regex Pattern, bool Ignores, bool OnlyFolders)
    {
        public bool Matches(FileSystemInfo entry) =>
            (entry is DirectoryInfo || !OnlyFolders)
            && Pattern.IsMatch(Path.GetRelativePath(Folder, entry.FullName).Replace(Path.DirectorySeparatorChar, '/'));
    }
}
