using DemoFl.Coordinator.Storage;
using DemoFl.Tables;

namespace DemoFl.Jobs;

// The values by key, on which the public properties rest.
internal sealed partial class JobValues
{
    /// <summary>The canonical text of each key that has a valid value.</summary>
    private readonly SortedDictionary<string, string> _texts = new(StringComparer.Ordinal);

    /// <summary>The parsed values of the same keys. They follow from the texts, except after <see cref="WithInputsIn"/>.</summary>
    private readonly Dictionary<string, object?> _values = [];

    /// <summary>The keys that the job sets explicitly.</summary>
    private readonly IReadOnlySet<string> _given;

    /// <param name="given">The keys that the job sets explicitly.</param>
    internal JobValues(IReadOnlySet<string> given) => _given = given;

    private JobValues(JobValues other, IReadOnlySet<string>? given = null)
    {
        _texts = new(other._texts, StringComparer.Ordinal);
        _values = new(other._values);
        _given = given ?? other._given;
        HasStoredExpressions = other.HasStoredExpressions;
        HasBegun = other.HasBegun;
        KeepsSeconds = other.KeepsSeconds;
    }

    /// <summary>Every key with its canonical value. Passed as overrides, they reproduce the job.</summary>
    public IReadOnlyDictionary<string, string> Texts => _texts;

    internal JobTask Task => TaskRegistry.For(this);

    /// <summary>The files that the job names, with their original paths.</summary>
    internal IEnumerable<(JobInput Input, string Path)> Inputs =>
        from named in JobInput.NamedBy(Texts)
        select (named.Input, HomePath.Locate(named.Path));

    /// <summary>The keys that were set explicitly, with their canonical values.</summary>
    internal IReadOnlyDictionary<string, string> Given => _texts.Where(text => _given.Contains(text.Key)).ToDictionary();

    /// <summary>The values that a resumed run must share, as one canonical line.</summary>
    internal string Identity =>
        string.Join(' ', JobSettings.All.Where(IsInIdentity).Select(setting => $"{setting.Key}={Texts[setting.Key]}"));

    /// <summary>
    /// Keys that have changed but must not when a run resumes. With differential privacy this includes rounds, for which the noise was
    /// calibrated.
    /// </summary>
    /// <param name="begun">The <see cref="Texts"/> that the run was begun with; keys that it lacks are not compared.</param>
    public IEnumerable<string> ChangesSince(IReadOnlyDictionary<string, string> begun)
    {
        var fixedKeys = JobSettings.All.Where(IsFixedForRun).Select(setting => setting.Key);
        var changed = fixedKeys.Where(key => begun.TryGetValue(key, out string? old) && old != Texts[key]);
        return changed.Except(Task.KeysInState);
    }

    /// <summary>Reads a schema file for this job.</summary>
    /// <exception cref="InvalidDataException">The schema is missing or invalid.</exception>
    public TableSchema ReadSchema(string path) => HasBegun ? ReadStoredSchema(path) : TableSchema.Read(path);

    /// <summary>A key's value. While a job is being checked, an invalid number reads as 0, and any other invalid value as the default.</summary>
    internal T Get<T>(JobSetting<T> setting)
    {
        if (_values.TryGetValue(setting.Key, out object? value))
        {
            return (T)value!;
        }

        if (typeof(T).IsPrimitive)
        {
            return default!;
        }

        return setting.Parse(setting.Default)!.Value.Value;
    }

    internal bool IsGiven(string key) => _given.Contains(key);

    /// <summary>The first of these keys that differs from its default, or null.</summary>
    internal string? FirstChanged(params IEnumerable<string> keys) =>
        keys.FirstOrDefault(key => !JobSettings.Named(key).IsDefaultIn(Texts));

    /// <summary>Sets a key while the job is read; false if the text is not allowed.</summary>
    internal bool TrySet(JobSetting setting, string text)
    {
        if (setting.Read(text) is not { } read)
        {
            return false;
        }

        (_values[setting.Key], _texts[setting.Key]) = read;
        return true;
    }

    /// <summary>A copy that also sets this key; null if the text is not allowed.</summary>
    internal JobValues? With(JobSetting setting, string text)
    {
        var copy = new JobValues(this, _given.Append(setting.Key).ToHashSet());
        return copy.TrySet(setting, text) ? copy : null;
    }

    /// <summary>The same settings, reading the copies of their files that a run folder holds. <see cref="Texts"/> is unchanged.</summary>
    internal JobValues WithInputsIn(string folder)
    {
        var copy = new JobValues(this);
        foreach (var (input, _) in Inputs)
        {
            if (input.CopyIn(folder) is not { } path)
            {
                continue;
            }

            if (copy._values[input.Key] is NamedFile[] files)
            {
                var relocated = files.Select((file, item) => item == input.Item ? file with { Path = path } : file);
                copy._values[input.Key] = relocated.ToArray();
            }
            else
            {
                copy._values[input.Key] = path;
            }
        }

        return copy;
    }

    private bool IsFixedForRun(JobSetting setting) => setting.Shapes || (IsPrivate && setting.Key == ModelKeys.Rounds.Key);

    private bool IsInIdentity(JobSetting setting)
    {
        if (!setting.Shapes || !setting.IsInIdentity || Task.KeysInState.Contains(setting.Key))
        {
            return false;
        }

        return CanonicalText.IsWritten(setting, Texts[setting.Key]);
    }
}
