using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace DemoFl.Jobs;

/// <summary>
/// Reads files of <c>key: value</c> lines (YAML, one document of at most 1 MiB). The caller interprets the values. Thread-safe.
/// </summary>
/// <param name="kind">The file type's name in messages, such as "job file".</param>
/// <param name="command">The command of <c>demofl</c> whose help shows an example.</param>
/// <param name="keys">The keys that it may have.</param>
internal sealed class SettingsFile(string kind, string command, IEnumerable<string> keys)
{
    private const int MaxFileBytes = 1024 * 1024;

    internal KnownKeys Keys { get; } = new(keys);

    /// <summary>All entries whose key is known, in the order of the file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="errors">Collects an error for each unknown key, for the caller to report with its own.</param>
    /// <exception cref="SettingsException">The file is missing, too large or malformed.</exception>
    public IReadOnlyList<SettingEntry> Read(string path, ICollection<SettingError> errors)
    {
        if (!File.Exists(path))
        {
            throw new SettingsException($"There is no {kind} {path}. See `demofl {command} --help` for an example.");
        }

        return new FileInfo(path).Length <= MaxFileBytes
            ? Parse(path, SettingsText.Read(path), errors)
            : throw new SettingsException($"{path} is larger than {MaxFileBytes} bytes. Is it a {kind}?");
    }

    /// <summary>Parses the entries with known keys from text.</summary>
    /// <param name="source">The source name in error messages.</param>
    /// <param name="text">The file's contents.</param>
    /// <param name="errors">Collects an error for each unknown key.</param>
    /// <exception cref="SettingsException">The text is malformed.</exception>
    public IReadOnlyList<SettingEntry> Parse(string source, string text, ICollection<SettingError> errors)
    {
        var documents = Load(source, text).Documents;
        if (documents.Count == 0)
        {
            return [];
        }

        if (documents.Count > 1)
        {
            throw new SettingsException([
                new SettingError(PlaceOf(source, documents[1].RootNode), $"a second document begins; a {kind} is one."),
            ]);
        }

        if (documents[0].RootNode is not YamlMappingNode root)
        {
            throw new SettingsException([new SettingError(new SettingPlace(source), $"a {kind} is a list of 'key: value' lines.")]);
        }

        var entries = root.Children.Select(child => EntryOf(source, child.Key, child.Value)).ToLookup(e => Keys.Has(e.Key));
        foreach (var stray in entries[false])
        {
            errors.Add(Keys.Unknown(stray.Place, stray.Key));
        }

        return [.. entries[true]];
    }

    private static SettingEntry EntryOf(string source, YamlNode key, YamlNode value)
    {
        var texts = value switch
        {
            YamlScalarNode { Value: { } text } => (IReadOnlyList<string>?)[text],
            YamlSequenceNode list => TextsOf(list),
            _ => null,
        };
        var items = value as YamlSequenceNode;
        return new SettingEntry(
            key is YamlScalarNode { Value: { } name } ? name : key.ToString(),
            PlaceOf(source, key),
            texts,
            items is not null,
            [.. items?.Children.Select(item => PlaceOf(source, item)) ?? []]
        )
        {
            Map = value as YamlMappingNode,
        };
    }

    private static SettingPlace PlaceOf(string source, YamlNode node) => new(source, (int)node.Start.Line);

    private static string[]? TextsOf(YamlSequenceNode list)
    {
        string[] texts = [.. list.Children.OfType<YamlScalarNode>().Select(c => c.Value).OfType<string>()];
        return texts.Length == list.Children.Count ? texts : null;
    }

    private YamlStream Load(string source, string text)
    {
        try
        {
            return YamlText.Load(text);
        }
        catch (YamlException e)
        {
            string what = YamlErrors.DuplicateKeyOf(e) is { } key
                ? $"'{key}' is given twice. Leave one out."
                : $"not YAML: {e.Message.TrimEnd('.')}. A {kind} is a list of 'key: value' lines.";
            throw new SettingsException([new SettingError(new SettingPlace(source, (int)e.Start.Line), what)], e);
        }
    }
}
