using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Privacy;

/// <summary>A job's figures on one site's rows, beside the pooled ones, for its owner.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Text">The question.</param>
/// <param name="Rows">The site's rows in it.</param>
/// <param name="Figures">The measures.</param>
internal sealed record OwnValidation(string Run, string Text, int Rows, OwnFigure[] Figures)
{
    public DateTimeOffset Time { get; init; }

    /// <summary>The groups of figures that have left the site with its owner's consent; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Sent { get; init; }

    public static string PathOf(string book) => $"{book}.validations";

    /// <summary>The entries beside a disclosure log, oldest first. That of a release replaces the one before it.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static List<OwnValidation> Read(string book)
    {
        var entries = JsonLines.Read(PathOf(book), QuestionLogJson.Default.OwnValidation, out _);
        var sent = entries.FindAll(entry => entry.Sent is not null);
        return entries.FindAll(entry => entry.Sent is not null || !sent.Exists(entry.HasFiguresOf));
    }

    /// <summary>Appends the entry durably; false if a repeated round has done so.</summary>
    public bool AppendTo(string book)
    {
        using var fileLock = OwnerBook.AcquireLock(book);
        var entries = JsonLines.Read(PathOf(book), QuestionLogJson.Default.OwnValidation, out int length);
        bool isNew = !entries.Exists(other => HasFiguresOf(other) && (Sent is null || Sent.SequenceEqual(other.Sent ?? [])));
        if (isNew)
        {
            var entry = this with { Time = TimeProvider.System.GetUtcNow() };
            JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(entry, QuestionLogJson.Default.OwnValidation));
        }

        return isNew;
    }

    private bool HasFiguresOf(OwnValidation other) => (other.Run, other.Text) == (Run, Text) && other.Figures.SequenceEqual(Figures);
}

/// <summary>One measure: the site's estimate with its 95 % interval, and the pooled estimate. Null is undefined.</summary>
internal sealed record OwnFigure(string Measure, double? Own, double? Low, double? High, double? Pooled);
