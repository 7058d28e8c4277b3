using System.Collections.Concurrent;
using System.Text.Json;

namespace DemoFl.Jobs;

/// <summary>
/// Reads a job file as <c>demofl run</c> and <c>demofl server</c> do. Overrides take precedence over the file, and the file over the
/// defaults. Thread-safe.
/// </summary>
internal static class JobFile
{
    private static readonly SettingsFile Form = new("job file", "run", JobSettings.All.Select(s => s.Key));

    /// <summary>The last content of each descriptor, such as <c>/dev/stdin</c>, from which a job file was read.</summary>
    private static readonly ConcurrentDictionary<string, (IReadOnlyList<SettingEntry> Entries, SettingError[] Errors)> Piped = new();

    /// <summary>Reads and validates a job file, with <c>key=value</c> overrides.</summary>
    /// <param name="path">The file, or null for the defaults.</param>
    /// <param name="overrides">Each <c>key=value</c>; the last one wins. Messages call them <c>--set</c>.</param>
    /// <param name="defaults">Replacement defaults by key; null for none.</param>
    /// <exception cref="SettingsException">The settings are invalid; lists every error.</exception>
    /// <exception cref="IOException">The file is there and cannot be read.</exception>
    public static JobValues Read(string? path, IReadOnlyList<string> overrides, IReadOnlyDictionary<string, string>? defaults = null)
    {
        var errors = new List<SettingError>();
        return Check(path is null ? [] : WithFilesBeside(path, ReadSome(path, errors)), overrides, defaults, errors);
    }

    /// <summary>Parses a job from text.</summary>
    /// <param name="text">The contents of a job file. Error messages call it <c>job</c>.</param>
    /// <param name="overrides">Each <c>key=value</c>; the last one wins.</param>
    /// <exception cref="SettingsException">The settings are invalid; lists every error.</exception>
    public static JobValues Parse(string text, IReadOnlyList<string> overrides)
    {
        var errors = new List<SettingError>();
        return Check(Form.Parse("job", text, errors), overrides, defaults: null, errors);
    }

    /// <summary>The keys that a file and its overrides set, with their values as written and not validated.</summary>
    internal static Dictionary<string, string> Peek(string? path, IReadOnlyList<string> overrides)
    {
        var given = (path is null ? [] : ReadEntries(path, [])).Select(entry => $"{entry.Key}={string.Join(',', entry.Texts ?? [])}");
        return given.Concat(overrides).Select(text => text.Split('=', 2)).GroupBy(p => p[0]).ToDictionary(g => g.Key, g => g.Last()[^1]);
    }

    /// <summary>The keys that a file sets, each as <c>--set</c> would take it. The values are not validated.</summary>
    /// <exception cref="SettingsException">The file is malformed.</exception>
    internal static Dictionary<string, string> KeysIn(string path)
    {
        var errors = new List<SettingError>();
        var texts = new Dictionary<string, (string Text, SettingPlace Where)>();
        foreach (var entry in WithFilesBeside(path, ReadSome(path, errors)))
        {
            Take(entry, texts, errors);
        }

        if (errors.Count > 0)
        {
            throw new SettingsException([.. errors]);
        }

        return texts.ToDictionary(entry => entry.Key, entry => entry.Value.Text);
    }

    /// <summary>
    /// Rejects an empty file, as left by a failed copy or full disk, instead of training the default model on synthetic data.
    /// </summary>
    private static IReadOnlyList<SettingEntry> ReadSome(string path, List<SettingError> errors)
    {
        var entries = ReadEntries(path, errors);
        return entries.Count > 0 || errors.Count > 0
            ? entries
            : throw new SettingsException(
                $"{path} is empty: it sets no key. Write 'key: value' lines or copy the file again; name no job file to run the defaults."
            );
    }

    /// <summary>A command reads its job file several times, and a pipe gives its content only once.</summary>
    private static IReadOnlyList<SettingEntry> ReadEntries(string path, List<SettingError> errors)
    {
        List<SettingError> found = [];
        var entries = Form.Read(path, found);
        if (path is "/dev/stdin" || path.StartsWith("/dev/fd/", StringComparison.Ordinal))
        {
            if (entries.Count > 0 || found.Count > 0)
            {
                Piped[path] = (entries, [.. found]);
            }
            else if (Piped.TryGetValue(path, out var earlier))
            {
                entries = earlier.Entries;
                found.AddRange(earlier.Errors);
            }
        }

        errors.AddRange(found);
        return entries;
    }

    /// <summary>A study plan's schema or model that is not in the working directory is looked for beside the plan.</summary>
    private static IReadOnlyList<SettingEntry> WithFilesBeside(string path, IReadOnlyList<SettingEntry> entries)
    {
        return entries.Any(entry => entry.Key == QuestionsKey.Key) ? [.. entries.Select(Located)] : entries;

        SettingEntry Located(SettingEntry entry)
        {
            bool namesFile = entry.Key == TableKeys.Schema.Key || entry.Key == ValidateTask.Fitted.Key;
            if (!namesFile || entry.Texts is not [var file] || Path.Exists(CommandContext.Current.PathOf(file)))
            {
                return entry;
            }

            string beside = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(path))!, file);
            return File.Exists(beside) ? entry with { Texts = [beside] } : entry;
        }
    }

    private static JobValues Check(
        IReadOnlyList<SettingEntry> entries,
        IReadOnlyList<string> overrides,
        IReadOnlyDictionary<string, string>? defaults,
        List<SettingError> errors
    )
    {
        var texts = new Dictionary<string, (string Text, SettingPlace Where)>();
        foreach (var entry in entries)
        {
            Take(entry, texts, errors);
        }

        foreach (string entry in overrides)
        {
            TakeOverride(entry, texts, errors);
        }

        var values = new JobValues(texts.Keys.ToHashSet());
        foreach (var setting in JobSettings.All)
        {
            var (text, where) = texts.GetValueOrDefault(
                setting.Key,
                (defaults?.GetValueOrDefault(setting.Key) ?? setting.Default, new SettingPlace("default"))
            );
            if (!values.TrySet(setting, text))
            {
                errors.Add(new SettingError(where, setting.ComplaintAbout(text)));
            }
        }

        // The sequence is lazy, so each variant and group sees the defaults of those before it.
        var presets = JobSettings
            .Variants.Where(variant => variant.Holds(values.Texts))
            .SelectMany(variant => variant.Defaults.Select(preset => (preset.Key, Text: preset.Value)))
            .Concat(JobSettings.Groups.SelectMany(group => group.Derive(values)));
        foreach (var (key, text) in presets.Where(preset => !values.IsGiven(preset.Key)))
        {
            values.TrySet(JobSettings.Named(key), text);
        }

        // Only individually valid values are checked for conflicts.
        var contradictions = JobSettings.Rules.Where(c => c.Keys.All(values.Texts.ContainsKey)).Select(c => c.Objection(values));
        SettingError[] all =
        [
            .. errors.OrderBy(e => e.Place?.Line ?? int.MaxValue),
            .. contradictions.OfType<string>().Select(c => new SettingError(null, c)),
        ];
        return all.Length == 0 ? values : throw new SettingsException(all);
    }

    private static void Take(SettingEntry entry, Dictionary<string, (string Text, SettingPlace Where)> texts, List<SettingError> errors)
    {
        var setting = JobSettings.Named(entry.Key);
        if (entry.Map is { } map && setting.OfMap is { } convert)
        {
            texts[entry.Key] = (convert(map), entry.Place);
        }
        else if (entry.Texts is { } items && setting.Separator is { } separator)
        {
            texts[entry.Key] = (string.Join(separator, items.DefaultIfEmpty(QueryKey.None)), entry.Place);
        }
        else if (entry.IsList || entry.Texts is not [var text])
        {
            errors.Add(new SettingError(entry.Place, $"{entry.Key} takes one value, not a list or a map."));
        }
        else
        {
            texts[entry.Key] = (text, entry.Place);
        }
    }

    private static void TakeOverride(string entry, Dictionary<string, (string Text, SettingPlace Where)> texts, List<SettingError> errors)
    {
        int equals = entry.IndexOf('=', StringComparison.Ordinal);
        string name = equals < 0 ? entry : entry[..equals];
        var where = new SettingPlace($"--set {Excerpt.Of(entry)}");
        if (equals < 0)
        {
            errors.Add(new SettingError(where, "write key=value."));
        }
        else if (JobSettings.All.All(setting => setting.Key != name))
        {
            errors.Add(Form.Keys.Unknown(where, name));
        }
        else if (ListIn(entry[(equals + 1)..]) is { } items)
        {
            Take(new SettingEntry(name, where, items, IsList: true, []), texts, errors);
        }
        else
        {
            texts[name] = (entry[(equals + 1)..], where);
        }
    }

    /// <summary>The items of a JSON array of strings; null for any other text, such as a column named [mg].</summary>
    internal static string[]? ListIn(string text)
    {
        try
        {
            return text.StartsWith('[') ? JsonSerializer.Deserialize<string[]>(text) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
