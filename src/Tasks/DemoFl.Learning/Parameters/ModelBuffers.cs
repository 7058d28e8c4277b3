using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace DemoFl.Learning;

/// <summary>
/// The tensors of a model that are measured and not trained, such as a batch norm's running statistics. They skip the server optimiser,
/// and the variances among them never fall below zero. Immutable.
/// </summary>
internal sealed partial class ModelBuffers
{
    /// <summary>Begins the metadata keys of a trainer's own hyperparameters, which checkpoints repeat too.</summary>
    public const string JobKeyPrefix = "job.";

    /// <summary>Keys of a safetensors file's metadata. Each holds a JSON array of tensor names.</summary>
    public const string BuffersKey = "buffers",
        VariancesKey = "variances";

    public const string FingerprintKey = "frozen_fingerprint";

    /// <summary>Takes the buffers that the metadata lists, or without such a list those that have a usual name.</summary>
    /// <remarks>A buffer that only sounds like a variance is none if it is negative in the start model.</remarks>
    /// <exception cref="InvalidDataException">A list is malformed, or names an unknown tensor.</exception>
    public ModelBuffers(ParameterLayout layout, IReadOnlyDictionary<string, string> metadata, ReadOnlyMemory<float> start = default)
    {
        var listed = Listed(layout, metadata, BuffersKey);
        var variances = Listed(layout, metadata, VariancesKey) ?? [];
        var tensors = layout.Tensors.Zip(layout.Ranges(), (tensor, range) => (tensor.Name, Range: range));
        var buffers = tensors.Where(t => IsBuffer(t.Name)).ToArray();
        Names = [.. buffers.Select(t => t.Name)];
        var others = layout.Tensors.Select(t => t.Name).Except(Names);
        Doubtful = listed is null ? [.. others.Where(name => Statistic().IsMatch(name))] : [];
        Ranges = [.. buffers.Select(t => t.Range)];
        var varianceBuffers = buffers.Where(t => variances.Contains(t.Name) || IsVariance(t.Name, t.Range));
        Variances = [.. varianceBuffers.Select(t => t.Range)];
        Metadata = metadata.Where(entry => entry.Key is BuffersKey or VariancesKey or FingerprintKey || IsJobKey(entry.Key)).ToDictionary();
        IsOfTrainedModel = metadata.GetValueOrDefault("round", "0") is not "0" || metadata.GetValueOrDefault("trained") is "true";

        bool IsBuffer(string name) => variances.Contains(name) || (listed?.Contains(name) ?? UsualBuffer().IsMatch(name));

        bool IsVariance(string name, Range range) =>
            UsualVariance().IsMatch(name)
            && (start.IsEmpty || UsualBuffer().IsMatch(name) || !start.Span[range].ContainsAnyExceptInRange(0, float.MaxValue));
    }

    public IReadOnlyList<string> Names { get; }

    /// <summary>The other tensors whose names suggest running statistics; empty if the metadata lists the buffers.</summary>
    public IReadOnlyList<string> Doubtful { get; }

    public IReadOnlyList<Range> Ranges { get; }

    public IReadOnlyList<Range> Variances { get; }

    /// <summary>The lists and the fingerprint as given. Checkpoints repeat them, so that another job can start from one.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; }

    /// <summary>The fingerprint of the frozen weights that the file leaves out, or empty. Only trainers interpret it.</summary>
    public string FrozenFingerprint => Metadata.GetValueOrDefault(FingerprintKey, "");

    /// <summary>Whether the file is a run's checkpoint, or a copy of one that the Python package has marked.</summary>
    public bool IsOfTrainedModel { get; }

    private static bool IsJobKey(string key) => key.StartsWith(JobKeyPrefix, StringComparison.Ordinal);

    private static HashSet<string>? Listed(ParameterLayout layout, IReadOnlyDictionary<string, string> metadata, string key)
    {
        if (!metadata.TryGetValue(key, out string? text))
        {
            return null;
        }

        try
        {
            var names = JsonSerializer.Deserialize(text, NamesJson.Default.HashSetString);
            if (names?.IsSubsetOf(layout.Tensors.Select(t => t.Name)) == true)
            {
                return names;
            }
        }
        catch (JsonException)
        {
            // Reported below, like a list of other names.
        }

        throw new InvalidDataException($"its metadata '{key}' is not a JSON array of its tensors' names. Write the file again.");
    }

    /// <summary>Batch-norm statistics as PyTorch, Keras, Flax and PaddlePaddle name them, and DemoFl's column scales.</summary>
    [GeneratedRegex(
        @"(^|[./])(running_(mean|var)|num_batches_tracked|moving_(mean|variance)(:0)?|_(mean|variance))$"
            + @"|^batch_stats[./]|(^|\.)scaling\.(mean|magnitude|variance)$"
    )]
    private static partial Regex UsualBuffer();

    /// <summary>The word var or variance at the end, unless it is of a logarithm.</summary>
    [GeneratedRegex(@"(^|[._/])(?<!(^|[._/])(log|ln)_[^./]*)var(iance)?(:0)?$")]
    private static partial Regex UsualVariance();

    /// <summary>A word for a running statistic in the last part of a name, or a moment of a normalisation layer.</summary>
    [GeneratedRegex(
        @"(^|[._/])(running|moving|(run|ema|avg|pop)_|(ema|counts?|counter|tracked)(?![a-z]))[^./]*$"
            + @"|(bn|norm|stats|scaler).*[._/](mean|mu|var|variance|std|sigma)(:0)?$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Statistic();

    [JsonSerializable(typeof(HashSet<string>))]
    private sealed partial class NamesJson : JsonSerializerContext;
}
