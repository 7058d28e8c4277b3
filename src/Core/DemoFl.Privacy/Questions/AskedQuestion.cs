using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Privacy;

/// <summary>
/// A job's question to a dataset, whether it was answered exactly, with noise or not at all. A refusal is an entry of its own.
/// </summary>
/// <param name="Run">The run's id.</param>
/// <param name="Author">The job's author as the server names it; empty if unknown.</param>
/// <param name="Text">The question, for the owner.</param>
/// <param name="Schema">The JSON of the schema that it reads with.</param>
internal sealed record AskedQuestion(string Run, string Author, string Text, string Schema)
{
    public DateTimeOffset Time { get; init; }

    /// <summary>The readings that the owner had not accepted, and that level audited let pass.</summary>
    public string[] ChangedReadings { get; init; } = [];

    /// <summary>The reason for refusing it; empty if it was admitted.</summary>
    public string Refusal { get; init; } = "";

    /// <summary>The ID of its project's request, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Project { get; init; }

    /// <summary>The finding that its project has let pass, in an entry of its own; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Finding { get; init; }

    public static string PathOf(string book) => $"{book}.asked";

    /// <summary>The entries beside a disclosure log, oldest first.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static List<AskedQuestion> Read(string book) => JsonLines.Read(PathOf(book), QuestionLogJson.Default.AskedQuestion, out _);

    /// <summary>Appends the entry durably, unless it is there.</summary>
    public void AppendTo(string book)
    {
        using var fileLock = OwnerBook.AcquireLock(book);
        var entries = JsonLines.Read(PathOf(book), QuestionLogJson.Default.AskedQuestion, out int length);
        if (!entries.Exists(Repeats))
        {
            var entry = this with { Time = TimeProvider.System.GetUtcNow() };
            JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(entry, QuestionLogJson.Default.AskedQuestion));
        }
    }

    private bool Repeats(AskedQuestion other) =>
        other.Run == Run && other.Text == Text && other.Schema == Schema && other.Refusal == Refusal && other.Finding == Finding;
}
