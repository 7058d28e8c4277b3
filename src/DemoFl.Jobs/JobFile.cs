using System.Text.Json;

namespace DemoFl.Jobs;

/// <summary>
/// Reads a job file as <c>demofl run</c> and <c>demofl server</c> do. Overrides take precedence over the file, and the file over the
/// defaults. Thread-safe.
/// </summary>
public static class JobFile
{
    private static readonly SettingsFile Form = new("job file", "run", JobSettings.All.Select(s => s.Key));
    private static readonly SettingPlace ByDefault = new("default");

    /// <summary>Reads and validates a job file, with <c>key=value</c> overrides.</summary>
    /// <param name="path">The file, or null for the defaults.</param>
    /// <param name="overrides">Each <c>key=value</c>; the last one wins. Messages call them <c>--set</c>.</param>
    /// <param name="defaults">Replacement defaults by key; null for none.</param>
    /// <exception cref="SettingsException">The settings are invalid; lists every error.</exception>
    /// <exception cref="IOException">The file is there and cannot be read.</exception>
    public static JobValues Read(string? path, IReadOnlyList<string> overrides, IReadOnlyDictionary<string, string>? defaults = null)
    {
        var errors = new List<SettingError>();
        return Check(path is null ? [] : ReadSome(path, errors), overrides, defaults, errors);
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
        var given = (path is null ? [] : Form.Read(path, [])).Select(entry => $"{entry.Key}={string.Join(',', entry.Texts ?? [])}");
        return given.Concat(overrides).Select(text => text.Split('=', 2)).GroupBy(p => p[0]).ToDictionary(g => g.Key, g => g.Last()[^1]);
    }

    /// <summary>
    /// Rejects an empty file, as left by a failed copy or full disk, instead of training the default model on synthetic data.
    /// </summary>
    private static IReadOnlyList<SettingEntry> ReadSome(string path, List<SettingError> errors)
    {
        var entries = Form.Read(path, errors);
        return entries.Count > 0 || errors.Count > 0
            ? entries
            : throw new SettingsException(
                $"{path} is empty: it sets no key. Write 'key: value' lines or copy the file again; name no job file to run the defaults."
            );
    }

    private static JobValues Check(
        IReadOnlyList<SettingEntry> entries,
        IReadOnlyList<string> overrides,
        IReadOnlyDictionary<string, string>? defaults,
        List<SettingError> errors
    )
    {
        var texts = JobSettings.All.ToDictionary(
            s => s.Key,
            s => (Text: defaults?.GetValueOrDefault(s.Key) ?? s.Default, Where: ByDefault)
        );
        foreach (var entry in entries)
        {
            Take(entry, texts, errors);
        }

        foreach (string entry in overrides)
        {
            TakeOverride(entry, texts, errors);
        }

        Follow(texts, TaskRegistry.Key, task => task == TreesModel.Name, s => s.Key == "model" ? TreesModel.Name : null);
        Follow(texts, TaskRegistry.Key, task => TaskRegistry.Find(task) is QueryTask, s => s.InQuery);
        Follow(texts, JobSettings.Mode, mode => mode == JobSettings.Sofl, s => s.InSofl);
        Follow(texts, "model", model => model == TreesModel.Name, s => s.InTrees);
        Follow(texts, PrivateJob.Key, PrivateJob.IsSet, s =>
            s.Key == "model" && texts["model"].Text == TreesModel.Name
                ? null
                : PrivateTrainerJob.DefaultOf(s, texts["model"].Text, texts["unit"].Text)
        );
        Follow(texts, "layout", layout => layout == LedgerLayout.Name, s => s.InLedger);
        Follow(texts, "layout", layout => layout == TreesModel.Coopetitive, s => s.InCoopetitive);
        Follow(texts, SolverKey.Key, solver => solver == SolverKey.Lbfgs, s => s.InLbfgs);
        int sites = QueueKeys.SitesIn(texts[QueueKeys.Sites].Text).Length;
        Follow(texts, QueueKeys.Sites, _ => sites > 0, s => s.Key == "parties" ? $"{sites}" : null);
        var values = new JobValues();
        var canonical = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var setting in JobSettings.All)
        {
            var (text, where) = texts[setting.Key];
            if (setting.Apply(text, values) is { } valid)
            {
                canonical[setting.Key] = valid;
            }
            else
            {
                errors.Add(new SettingError(where, $"{setting.Key} is '{text}'; allowed: {setting.Range}."));
            }
        }

        bool IsSet(string key) => texts[key].Where != ByDefault;
        if (!IsSet(AveragingKey.Key) && AveragingKey.ClippedBy(values, IsSet) is not null)
        {
            (canonical[AveragingKey.Key], values.IsExact) = (AveragingKey.Clipped, false);
        }

        if (values is { Task: QueryTask { NeedsEveryParty: true }, Parties: > 0 } && !IsSet("k-min"))
        {
            (canonical["k-min"], values.KMin) = ($"{values.Parties}", values.Parties);
        }

        if (SolverKey.DefaultsToLbfgs(values, IsSet))
        {
            (canonical[SolverKey.Key], values.IsLbfgs) = (SolverKey.Lbfgs, true);
            (canonical["rounds"], values.Rounds) = ($"{SolverKey.LbfgsRounds}", SolverKey.LbfgsRounds);
        }

        // Only individually valid values are checked for conflicts.
        values.Texts = canonical;
        values.Given = canonical.Where(t => IsSet(t.Key)).ToDictionary();
        var contradictions = JobContradictions
            .All.Where(c => Array.TrueForAll(c.Keys, canonical.ContainsKey))
            .Select(c => c.Objection(values))
            .OfType<string>();
        SettingError[] all =
        [
            .. errors.OrderBy(e => e.Place?.Line ?? int.MaxValue),
            .. contradictions.Select(c => new SettingError(null, c)),
        ];
        values.Identity = string.Join(
            " ",
            JobSettings
                .All.Where(s => s.Shapes && s.IsInIdentity && !values.IsInFirstState(s.Key))
                .Where(s => !(s.CameLater && canonical.GetValueOrDefault(s.Key) == s.Default))
                .Select(s => $"{s.Key}={canonical.GetValueOrDefault(s.Key)}")
        );
        return all.Length == 0 ? values : throw new SettingsException(all);
    }

    /// <summary>Applies the defaults that depend on another key's value. Explicit settings are kept.</summary>
    private static void Follow(
        Dictionary<string, (string Text, SettingPlace Where)> texts,
        string key,
        Func<string, bool> holds,
        Func<JobSetting, string?> preset
    )
    {
        foreach (var setting in JobSettings.All.Where(s => holds(texts[key].Text) && texts[s.Key].Where == ByDefault))
        {
            texts[setting.Key] = (preset(setting) ?? texts[setting.Key].Text, ByDefault);
        }
    }

    private static void Take(SettingEntry entry, Dictionary<string, (string Text, SettingPlace Where)> texts, List<SettingError> errors)
    {
        if (entry is { Key: ConfigKey.Key, Map: { } map })
        {
            texts[entry.Key] = (ConfigKey.ToJson(map) ?? "a map that is too large or too deeply nested", entry.Place);
        }
        else if (entry is { Key: EvaluationKeys.Metrics, Texts: { } names })
        {
            texts[entry.Key] = (string.Join(',', names.DefaultIfEmpty("none")), entry.Place);
        }
        else if (entry.Texts is { } items && JobSettings.All.First(s => s.Key == entry.Key).Separator is { } separator)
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
        var where = new SettingPlace($"--set {entry}");
        if (equals < 0)
        {
            errors.Add(new SettingError(where, "write key=value."));
        }
        else if (!texts.ContainsKey(name))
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
    private static string[]? ListIn(string text)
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
