using System.Collections;
using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Jobs;

namespace DemoFl.Sdk;

/// <summary>A job's settings. The properties are the most used job keys, and the indexer sets any key.</summary>
public sealed class JobOptions
{
    private readonly Dictionary<string, object?> _keys = [];

    /// <summary>A job file, which the other settings override.</summary>
    public string? File { get; set; }

    /// <summary>The initial model. In a local run of TorchSharp parties, it defaults to the first party's module.</summary>
    public ModelWeights? Start { get; set; }

    /// <summary>The key <c>rounds</c>.</summary>
    public int? Rounds
    {
        get => Number<int>(ModelKeys.Rounds);
        set => this[ModelKeys.Rounds.Key] = value;
    }

    /// <summary>The key <c>lr</c>.</summary>
    public double? LearningRate
    {
        get => Number<double>(LocalTrainingKeys.LearningRate);
        set => this[LocalTrainingKeys.LearningRate.Key] = value;
    }

    /// <summary>The key <c>epochs</c>: the local epochs of a round.</summary>
    public int? Epochs
    {
        get => Number<int>(LocalTrainingKeys.Epochs);
        set => this[LocalTrainingKeys.Epochs.Key] = value;
    }

    /// <summary>The key <c>batch</c>.</summary>
    public int? BatchSize
    {
        get => Number<int>(LocalTrainingKeys.Batch);
        set => this[LocalTrainingKeys.Batch.Key] = value;
    }

    /// <summary>The key <c>parties</c>: the number of nodes that a service waits for.</summary>
    public int? Parties
    {
        get => Number<int>(CommonKeys.Parties);
        set => this[CommonKeys.Parties.Key] = value;
    }

    /// <summary>A job key's value: text, a number, a Boolean, a duration, a list or a dictionary. Null leaves the key out.</summary>
    public object? this[string key]
    {
        get => _keys.GetValueOrDefault(key);
        set => _keys[key] = value;
    }

    /// <summary>Later changes to these settings do not reach a call that has begun.</summary>
    internal JobOptions Copy()
    {
        var copy = new JobOptions { File = OptionValues.FullPath(File), Start = Start?.Clone() };
        foreach (var (key, value) in _keys.Where(key => key.Value is not null))
        {
            copy._keys.Add(key, TextOf(value));
        }

        return copy;
    }

    /// <summary>The keys of a <see cref="Copy"/> as <c>key=value</c>, given the file that <see cref="Start"/> is saved in.</summary>
    internal string[] Overrides(string startFile)
    {
        if (Start is not null && this[ModelKeys.Start.Key] is not null)
        {
            throw new CliException("JobOptions.Start and the key start are both set. Leave one of them out.");
        }

        string[] set = [.. _keys.Select(key => $"{key.Key}={key.Value}")];
        return Start is null ? set : [.. set, $"{ModelKeys.Start.Key}={startFile}"];
    }

    private static string TextOf(object? value) =>
        value switch
        {
            string text => text,
            bool truth => truth ? "true" : "false",
            TimeSpan time => $"{TextOf(Math.Round(time.TotalMilliseconds))}ms",
            IDictionary or JsonObject => JsonOf(value)!.ToJsonString(),
            IEnumerable items => JsonOf(items.Cast<object>().Select(TextOf))!.ToJsonString(),
            _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
        };

    private static JsonNode? JsonOf(object? value) =>
        value switch
        {
            null => null,
            JsonNode node => node.DeepClone(),
            string text => text,
            IDictionary map => ObjectOf(map),
            IEnumerable items => new JsonArray([.. items.Cast<object>().Select(JsonOf)]),
            bool or byte or short or int or uint or long or ulong or float or double or decimal => JsonNode.Parse(TextOf(value)),
            _ => TextOf(value),
        };

    private static JsonObject ObjectOf(IDictionary map)
    {
        var json = new JsonObject();
        foreach (object key in map.Keys)
        {
            json.Add(TextOf(key), JsonOf(map[key]));
        }

        return json;
    }

    private T? Number<T>(JobSetting setting)
        where T : struct, IParsable<T> =>
        T.TryParse(TextOf(this[setting.Key]), CultureInfo.InvariantCulture, out var number) ? number : null;
}
