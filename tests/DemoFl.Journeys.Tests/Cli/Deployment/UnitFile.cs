using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>A systemd unit installed under a temporary root folder.</summary>
/// <param name="root">The root folder.</param>
/// <param name="name">Such as <c>demofl-node@alice.service</c>.</param>
internal sealed partial class UnitFile(string root, string name)
{
    private readonly string _instance = Instance().Match(name).Value;

    private string[] Settings =>
        File.ReadAllText(Path.Combine(root, "etc", "systemd", "system", Instance().Replace(name, "")))
            .Replace("\\\n", "", StringComparison.Ordinal)
            .Replace("%i", _instance, StringComparison.Ordinal)
            .Split('\n');

    /// <summary>Runs the unit's command as systemd would, except for the user.</summary>
    /// <param name="environment">Environment variables in addition to the unit's.</param>
    public Started Start(IReadOnlyDictionary<string, string> environment)
    {
        var variables = All("Environment")
            .Concat(All("EnvironmentFile").SelectMany(f => File.ReadAllLines(Here(f.TrimStart('-')))))
            .Select(l => l.Split('=', 2))
            .GroupBy(p => p[0])
            .ToDictionary(g => g.Key, g => g.Last()[1]);
        string[] words =
        [
            .. Assert
                .Single(All("ExecStart"))
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .SelectMany(w =>
                    w[0] == '$'
                        ? variables[w[1..]].Split(' ', StringSplitOptions.RemoveEmptyEntries)
                        : [Variable().Replace(w, v => variables[v.Groups[1].Value])]
                )
                .Select(Here),
        ];
        return Demofl.StartProgram(words[0], words[1..], environment);
    }

    private IEnumerable<string> All(string setting) =>
        Settings.Where(l => l.StartsWith($"{setting}=", StringComparison.Ordinal)).Select(l => l[(setting.Length + 1)..]);

    private string Here(string word) => Root().Replace(word, $"{root}/");

    [GeneratedRegex(@"(?<=@).+(?=\.)")]
    private static partial Regex Instance();

    [GeneratedRegex(@"\$\{(\w+)\}")]
    private static partial Regex Variable();

    [GeneratedRegex("(?<=^|=)/")]
    private static partial Regex Root();
}
