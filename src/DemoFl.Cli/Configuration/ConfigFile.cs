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
            _entries.Add((key, entry?.Place ?? new(path), entry is null ? key.DefaultPath(folder) : key.Read(entry, folder, errors)));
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

        var used = file
            ._entries.SelectMany(e => e.Key.NotOverridden(e.Values, flags).Select(value => (e.Key, e.Place, Value: value)))
            .ToArray();
        int end = args.TakeWhile(arg => arg != "--").Count();
        var parsed = parse([.. args[..end], .. used.Select(u => u.Key.Word(u.Value)), .. args[end..]]);
        SettingError[] errors =
        [
            .. from error in parsed.Errors
            let symbol = ((error.SymbolResult as OptionResult) ?? (error.SymbolResult?.Parent as OptionResult))?.Option
            from place in used.Where(u => u.Key.Symbol == symbol).Select(u => u.Place).Take(1)
            select new SettingError(place, error.Message),
        ];
        return errors.Length == 0 ? parsed : throw new SettingsException(errors);
    }

    /// <summary>The resolved values of a key; empty if the file lacks it.</summary>
    public string[] this[string name] => _entries.Find(e => e.Key.Name == name).Values;

    /// <summary>Drops the keys that do not apply.</summary>
    public ConfigFile Keep(Func<ConfigKey, bool> applies)
    {
        _entries.RemoveAll(e => !applies(e.Key));
        return this;
    }
}
