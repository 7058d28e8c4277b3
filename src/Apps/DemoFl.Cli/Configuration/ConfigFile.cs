using System.CommandLine;
using System.CommandLine.Parsing;
using DemoFl.Jobs;

namespace DemoFl.Cli.Configuration;

/// <summary>An option that names a file of further options.</summary>
internal abstract class FileOfOptions(string name) : Option<string?>(name)
{
    /// <summary>The file that applies to a command line; null for none.</summary>
    public abstract ConfigFile? Open(ParseResult flags);

    /// <summary>The value, also where the rest of the command line is still incomplete.</summary>
    protected string? Given(ParseResult flags) => flags.GetResult(this)?.Tokens is [var token] ? token.Value : null;
}

/// <summary>
/// A YAML file of options. Its values become words of the command line, so the parser checks them as it checks flags.
/// </summary>
internal sealed class ConfigFile
{
    private readonly List<(ConfigKey Key, SettingPlace Place, string[] Values)> _entries = [];

    /// <exception cref="SettingsException">The file is missing or malformed, or has unknown keys.</exception>
    public ConfigFile(string path, string command, IReadOnlyList<ConfigKey> keys)
    {
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        var errors = new List<SettingError>();
        var entries = new SettingsFile("configuration file", command, keys.Select(key => key.Name)).Read(path, errors);
        foreach (var key in keys)
        {
            var entry = entries.FirstOrDefault(e => e.Key == key.Name);
            var place = entry?.Place ?? new SettingPlace(path);
            string[] values = entry is null ? key.DefaultPath(folder) : key.Read(entry, folder, errors);
            _entries.Add((key, place, values));
        }

        if (errors.Count > 0)
        {
            throw new SettingsException([.. errors.OrderBy(e => e.Place?.Line)]);
        }
    }

    /// <summary>Parses a command line together with the configuration file or profile that applies to it.</summary>
    /// <exception cref="SettingsException">The file is wrong.</exception>
    public static ParseResult Apply(string[] args, Func<string[], ParseResult> parse)
    {
        var flags = parse(args);
        var command = flags.CommandResult.Command;
        if (
            flags.Action is { ClearsParseErrors: true }
            || command.Options.OfType<FileOfOptions>().SingleOrDefault()?.Open(flags) is not { } file
        )
        {
            return flags;
        }

        var used = file.NotOverridden(flags);
        var words = used.Select(value => value.Key.Word(value.Text));
        int end = args.TakeWhile(arg => arg != "--").Count();
        var parsed = parse([.. args[..end], .. words, .. args[end..]]);

        // An error about a value from the file is reported at its line.
        List<SettingError> errors = [];
        foreach (var error in parsed.Errors)
        {
            var option = OptionOf(error);
            if (used.Find(value => value.Key.Symbol == option) is { } wrong)
            {
                errors.Add(new SettingError(wrong.Place, error.Message));
            }
        }

        return errors.Count == 0 ? parsed : throw new SettingsException([.. errors]);
    }

    /// <summary>The resolved values of a key; empty if the file lacks it.</summary>
    public string[] this[string name] => _entries.Find(e => e.Key.Name == name).Values;

    /// <summary>Drops the keys that do not apply.</summary>
    public ConfigFile Keep(Func<ConfigKey, bool> applies)
    {
        _entries.RemoveAll(e => !applies(e.Key));
        return this;
    }

    private static Option? OptionOf(ParseError error)
    {
        var result = error.SymbolResult as OptionResult ?? error.SymbolResult?.Parent as OptionResult;
        return result?.Option;
    }

    private List<FileValue> NotOverridden(ParseResult flags)
    {
        List<FileValue> used = [];
        foreach (var (key, place, values) in _entries)
        {
            foreach (string text in key.NotOverridden(values, flags))
            {
                used.Add(new FileValue(key, place, text));
            }
        }

        return used;
    }

    private sealed record FileValue(ConfigKey Key, SettingPlace Place, string Text);
}
