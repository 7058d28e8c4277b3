using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Privacy;

/// <summary>
/// The rows from which training or trees have made a model without noise, as a line beside the disclosure log. The sketches have no salt,
/// so that those of two logs can be compared.
/// </summary>
/// <param name="Target">The file's column that the model predicts; empty if the job has no schema.</param>
/// <param name="ByRow">The rows.</param>
internal sealed record TrainedRows(string Target, RowSetSketch ByRow)
{
    /// <summary>The same with one entry for each person; null if each row is a different person.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowSetSketch? ByPerson { get; init; }

    /// <summary>The kind of work with its filter, such as "training where age > 50".</summary>
    public string Text { get; init; } = "";

    /// <summary>The job, for the owner.</summary>
    public string Job { get; init; } = "";

    /// <summary>The ID of the job's project, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Project { get; init; }

    /// <summary>The ID of the request under which the owner has accepted these rows beside earlier ones, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Request { get; init; }

    public static string PathOf(string book) => $"{book}.trained";

    /// <summary>The entries beside a disclosure log, oldest first.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static List<TrainedRows> Read(string book) => JsonLines.Read(PathOf(book), QuestionLogJson.Default.TrainedRows, out _);

    /// <summary>A lower bound on the persons by which two models' rows differ; null from the limit on, or for other targets.</summary>
    public int? DistanceBelow(int limit, TrainedRows other)
    {
        if (Target != other.Target && Target is not "" && other.Target is not "")
        {
            return null;
        }

        // A model without a schema has no known target, so only the columns can relate it to another.
        if (!ByRow.Columns.Keys.Any(other.ByRow.Columns.ContainsKey))
        {
            return null;
        }

        int? rows = ByRow.DistanceBelow(limit, other.ByRow);
        return rows == 0 ? 0 : (ByPerson ?? ByRow).DistanceBelow(limit, other.ByPerson ?? other.ByRow) ?? rows;
    }

    /// <summary>Appends the entry durably, unless the same work has had these rows and columns.</summary>
    public void AppendTo(string book)
    {
        using var fileLock = OwnerBook.AcquireLock(book);
        var entries = JsonLines.Read(PathOf(book), QuestionLogJson.Default.TrainedRows, out int length);
        if (entries.Exists(IsRepeated))
        {
            return;
        }

        JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(this, QuestionLogJson.Default.TrainedRows));

        // The first entry creates the file, whose name must be durable too.
        if (entries is [])
        {
            Storage.DurableFile.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(book))!);
        }
    }

    private bool IsRepeated(TrainedRows earlier)
    {
        bool isSameWork = (earlier.Text, earlier.Target, earlier.Project) == (Text, Target, Project);
        return isSameWork && ByRow.Columns.Keys.All(earlier.ByRow.Columns.ContainsKey) && DistanceBelow(1, earlier) == 0;
    }
}
