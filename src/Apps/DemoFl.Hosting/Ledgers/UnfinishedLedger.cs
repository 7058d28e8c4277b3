using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Storage;

namespace DemoFl.Hosting.Ledgers;

/// <summary>
/// The mark of a run that has not reached its end. The blocks cannot show this, because every prefix of a chain is valid. It is written
/// when the run starts, so that it also outlasts a crash.
/// </summary>
/// <param name="Blocks">The height at which the run is to end.</param>
/// <param name="Failure">The reason why the run failed; null if it still runs, or was stopped.</param>
internal sealed record UnfinishedLedger(long Blocks, string? Failure = null)
{
    private const string FileName = "unfinished.json";

    /// <summary>The mark in a run folder; null if there is none.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static UnfinishedLedger? Read(string folder)
    {
        string path = Path.Combine(folder, FileName);
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), UnfinishedJson.Default.UnfinishedLedger) : null;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is truncated or corrupt. Restore it, or delete it and resume the run.", e);
        }
    }

    public static void Remove(string folder) => File.Delete(Path.Combine(folder, FileName));

    public void Write(string folder)
    {
        Directory.CreateDirectory(folder);
        string path = Path.Combine(folder, FileName);
        DurableFile.Write(path, file => JsonSerializer.Serialize(file, this, UnfinishedJson.Default.UnfinishedLedger));
    }

    /// <summary>Awaits a run, and adds the reason to the mark if it fails.</summary>
    public async Task RecordFailureAsync(string folder, Task running)
    {
        try
        {
            await LedgerFailure.ExplainAsync(running);
        }
        catch (CliException failure)
        {
            (this with { Failure = failure.Message }).Write(folder);
            throw;
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(UnfinishedLedger))]
internal sealed partial class UnfinishedJson : JsonSerializerContext;
