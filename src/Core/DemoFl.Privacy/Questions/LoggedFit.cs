using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Privacy;

/// <summary>The meaning of a <see cref="LoggedFit"/>.</summary>
internal enum FitKind
{
    /// <summary>An entry without a kind. It is an attempt, and a run's last one also stands for the job's set.</summary>
    Unspecified,

    /// <summary>The parties of a round on a table, or of an evaluation. The round may have summed nothing.</summary>
    Attempt,

    /// <summary>The sites that a job whose sums can differ has invited so far, or put in groups.</summary>
    Invited,

    /// <summary>A job's fixed parties.</summary>
    Fixed,
}

/// <summary>The sites with which a dataset has trained, or evaluated a model.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Sites">The sites' ids.</param>
/// <param name="IsEvaluation">Whether the round summed the held-out rows.</param>
internal sealed record LoggedFit(string Run, string[] Sites, bool IsEvaluation)
{
    public FitKind Kind { get; init; }

    /// <summary>The number of each site's group, if the job has several; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int[]? Groups { get; init; }

    /// <summary>The k_min of a job's set; 0 in an attempt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int KMin { get; init; }

    /// <summary>Whether the node only warned its owner of a job's set. It is read from stored entries, and no longer written.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReported { get; init; }

    [JsonIgnore]
    public bool IsAttempt => Kind is FitKind.Attempt or FitKind.Unspecified;

    public static string PathOf(string book) => $"{book}.fits";

    /// <summary>The entries beside a disclosure log, oldest first.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static List<LoggedFit> Read(string book) => JsonLines.Read(PathOf(book), QuestionLogJson.Default.LoggedFit, out _);

    /// <summary>Appends the entry durably, unless it is the run's last of its kind.</summary>
    public void AppendTo(string book)
    {
        using var fileLock = OwnerBook.AcquireLock(book);
        var entries = JsonLines.Read(PathOf(book), QuestionLogJson.Default.LoggedFit, out int length);
        var last = entries.FindLast(other => other.Run == Run && other.IsEvaluation == IsEvaluation && other.Kind == Kind);
        if (last?.Sites.SequenceEqual(Sites) != true)
        {
            JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(this, QuestionLogJson.Default.LoggedFit));
        }

        // The first entry creates the file, whose name must be durable too.
        if (entries is [])
        {
            Storage.DurableFile.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(book))!);
        }
    }
}
