using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>How a run drew its held-out rows at this party.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Task">Equal for runs that learn the same from the same table.</param>
/// <param name="Rows">The number of rows that it drew from.</param>
/// <param name="Digest">A digest of the draws.</param>
/// <param name="ByPerson">Whether a person's rows were drawn together.</param>
internal sealed record RunDraws(string Run, string Task, int Rows, ulong Digest, bool ByPerson);

/// <summary>
/// A party's file of its latest runs' draws, by which it notices that a model would be validated on rows that it has trained on. It never
/// leaves the site. Not thread-safe.
/// </summary>
internal sealed record DrawLog(string Path)
{
    public static readonly Diagnostic Changed = TrainingCodes.HeldOutRowsChanged.Of(
        "The table's rows, their order or their persons have changed since this run began, so it may now hold out rows that it has "
            + "trained on, which makes its metrics too good. Restore the table, or begin a new run. "
            + "A query keeps its order only with ORDER BY."
    );

    private const int MaxRuns = 200;

    /// <summary>The warning for a run that cannot draw by person.</summary>
    public static Diagnostic IgnoresPersons(string column, string remedy) =>
        TrainingCodes.HeldOutIgnoresPersons.Of(
            column,
            $"'{column}' repeats, but this run holds out rows and not persons, which makes its metrics too good. {remedy}"
        );

    public RunDraws? Find(RunId run) => Array.Find(Read(), draws => draws.Run == $"{run}");

    public RunDraws? Latest(string task) => Array.FindLast(Read(), draws => draws.Task == task);

    public void Add(RunDraws draws)
    {
        RunDraws[] latest = [.. Read().Where(other => other.Run != draws.Run).TakeLast(MaxRuns - 1), draws];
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
