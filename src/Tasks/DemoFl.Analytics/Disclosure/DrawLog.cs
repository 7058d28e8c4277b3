using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Disclosure;

/// <summary>How a run drew its held-out rows at this party.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Task">Equal for runs that learn the same from the same table.</param>
/// <param name="Rows">The number of rows that it drew from.</param>
/// <param name="Digest">A digest of the draws.</param>
/// <param name="ByPerson">Whether a person's rows were drawn together.</param>
internal sealed record RunDraws(string Run, string Task, int Rows, ulong Digest, bool ByPerson)
{
    /// <summary>The hash of the model that the run started from; empty for its seed, and null if it was not logged.</summary>
    public string? Start { get; init; }

    /// <summary>The name of the run's target column; empty if it has none, and null if it was not logged.</summary>
    public string? Target { get; init; }

    /// <summary>The run's filter, or null.</summary>
    public string? Filter { get; init; }

    /// <summary>The first digits of the hashes of the run's last committed models; null until the party has seen it end or pause.</summary>
    public string[]? Models { get; init; }

    /// <summary>Whether the run has gone on with other draws.</summary>
    public bool HasChanged { get; init; }

    /// <summary>Some training rows, by which the table is recognised under another name; null if they were not logged.</summary>
    public SampledRows? Sample { get; init; }

    /// <summary>Whether the model with this hash is known to be one of the run's checkpoints.</summary>
    public bool HasCommitted(string model) => Models?.Any(digits => model.StartsWith(digits, StringComparison.Ordinal)) ?? false;
}

/// <summary>Keyed hashes of the values of a few rows.</summary>
internal sealed record SampledRows(byte[] Key, ulong[] Hashes);

/// <summary>
/// A party's file of its latest runs' draws, by which it notices that a model would be validated on rows that it has trained on. It never
/// leaves the site. Not thread-safe.
/// </summary>
internal sealed record DrawLog(string Path)
{
    public const string Extension = ".draws";

    private const int MaxRuns = 200;
    private const int MaxModelsOfRun = 500;
    private const int ModelDigits = 16;

    public RunDraws? Find(RunId run) => Array.Find(Read(), draws => draws.Run == $"{run}");

    /// <summary>The runs that have trained a model, and those that may have trained the oldest of its known ancestors.</summary>
    /// <param name="model">The model's hash; empty for random weights.</param>
    public (List<RunDraws> Known, RunDraws[] Possible) LineageOf(string model)
    {
        List<RunDraws> known = [];
        var earlier = Read();
        while (model is not "")
        {
            var first = Array.Find(earlier, run => run.Start == model || run.HasCommitted(model));
            earlier = [.. earlier.TakeWhile(run => run != first)];
            if (first is null || first.Start == model)
            {
                return (known, earlier);
            }

            known.Add(first);
            model = first.Start ?? "";
        }

        return (known, []);
    }

    /// <summary>Notes a run's committed models, so that a later job that starts from its final or best one finds the run.</summary>
    public void AddModels(RunId run, IEnumerable<Hash256> models)
    {
        if (Find(run) is { } draws)
        {
            var added = models.Select(model => $"{model}"[..ModelDigits]);
            var all = (draws.Models ?? []).Union(added);
            Add(draws with { Models = [.. all.TakeLast(MaxModelsOfRun)] });
        }
    }

    /// <summary>Adds a run, or replaces its entry. The entries stay in the order in which their runs began.</summary>
    public void Add(RunDraws draws)
    {
        var runs = Read();
        var before = runs.TakeWhile(other => other.Run != draws.Run);
        var after = runs.SkipWhile(other => other.Run != draws.Run).Skip(1);
        RunDraws[] latest = [.. before.Append(draws).Concat(after).TakeLast(MaxRuns)];
        try
        {
            Directory.CreateDirectory(System.IO.Path.GetDirectoryName(Path)!);
            JsonLines.Replace(Path, JsonSerializer.SerializeToUtf8Bytes(latest, DrawLogJson.Default.RunDrawsArray), isShared: false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A node may train with a read-only state folder.
        }
    }

    private RunDraws[] Read()
    {
        try
        {
            return JsonLines.ReadWhole(Path, DrawLogJson.Default.RunDrawsArray) ?? [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // No protection rests on this file, so its loss stops no job.
            return [];
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RunDraws[]))]
internal sealed partial class DrawLogJson : JsonSerializerContext;
