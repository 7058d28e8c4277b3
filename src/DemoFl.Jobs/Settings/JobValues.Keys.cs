using DemoFl.Coordinator.Storage;
using DemoFl.Tables;

namespace DemoFl.Jobs;

// The values by key, on which the public properties rest.
public sealed partial class JobValues
{
    private readonly SortedDictionary<string, string> _texts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, object?> _values = [];
    private readonly IReadOnlySet<string> _given;

    /// <param name="given">The keys that the job sets explicitly.</param>
    internal JobValues(IReadOnlySet<string> given) => _given = given;

    private JobValues(JobValues other, IReadOnlySet<string>? given = null)
    {
        _texts = new(other._texts, StringComparer.Ordinal);
        _values = new(other._values);
        _given = given ?? other._given;
        SchemaReader = other.SchemaReader;
        DrawsByRow = other.DrawsByRow;
        WriteOut = other.WriteOut;
    }

    /// <summary>Every key with its canonical value. Passed as overrides, they reproduce the job.</summary>
    public IReadOnlyDictionary<string, string> Texts => _texts;

    internal JobTask Task => TaskRegistry.For(this);

    /// <summary>The files that the job names, with their original paths.</summary>
    internal IEnumerable<(JobInput Input, string Path)> Inputs => JobInput.NamedBy(Texts).Select(n => (n.Input, HomePath.Locate(n.Path)));

    /// <summary>The keys that were set explicitly, with their canonical values.</summary>
    internal IReadOnlyDictionary<string, string> Given => _texts.Where(text => _given.Contains(text.Key)).ToDictionary();

    /// <summary>The values that a resumed run must share, as one canonical line.</summary>
    internal string Identity =>
        string.Join(
            ' ',
            JobSettings
                .All.Where(s => s.Shapes && s.IsInIdentity && !Task.KeysInState.Contains(s.Key) && ReleasedKeys.IsWritten(s, Texts[s.Key]))
                .Select(s => $"{s.Key}={Texts[s.Key]}")
        );

    private Func<string, TableSchema> SchemaReader { get; init; } = TableSchema.Read;

    /// <summary>
    /// Keys that have changed but must not when a run resumes. With differential privacy this includes rounds, for which the noise was
    /// calibrated.
    /// </summary>
    /// <param name="begun">The <see cref="Texts"/> that the run was begun with; keys that it lacks are not compared.</param>
    public IEnumerable<string> ChangesSince(IReadOnlyDictionary<string, string> begun) =>
        JobSettings
            .All.Where(s =>
                (s.Shapes || (IsPrivate && s.Key == ModelKeys.Rounds.Key))
                && begun.TryGetValue(s.Key, out string? old)
                && old != Texts[s.Key]
            )
            .Select(s => s.Key)
            .Except(Task.KeysInState);

    /// <summary>Reads a schema file for this job. A resumed run reads it as the version that stored the run did.</summary>
    /// <exception cref="InvalidDataException">The schema is missing or invalid.</exception>
    public TableSchema ReadSchema(string path) => SchemaReader(path);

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

            copy._values[input.Key] = copy._values[input.Key] is NamedFile[] files
                ? files.Select((file, item) => item == input.Item ? file with { Path = path } : file).ToArray()
                : path;
        }

        return copy;
    }
}
