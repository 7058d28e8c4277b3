using System.Text.Json;

namespace DemoFl.Privacy;

/// <summary>The sites with which a table has begun a run of training, or evaluated one of its models.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Sites">The ids of the round's parties.</param>
/// <param name="IsEvaluation">Whether the round summed the held-out rows.</param>
internal sealed record LoggedFit(string Run, string[] Sites, bool IsEvaluation)
{
    public static string PathOf(string book) => $"{book}.fits";

    /// <summary>The entries beside a disclosure log, oldest first.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static List<LoggedFit> Read(string book) => JsonLines.Read(PathOf(book), QuestionLogJson.Default.LoggedFit, out _);

    /// <summary>Appends the entry durably, unless it is the run's last of its kind.</summary>
    public void AppendTo(string book)
    {
        using var fileLock = OwnerBook.AcquireLock(book);
        var entries = JsonLines.Read(PathOf(book), QuestionLogJson.Default.LoggedFit, out int length);
        if (entries.FindLast(other => (other.Run, other.IsEvaluation) == (Run, IsEvaluation))?.Sites.SequenceEqual(Sites) != true)
        {
            JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(this, QuestionLogJson.Default.LoggedFit));
        }
    }
}
