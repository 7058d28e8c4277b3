using System.Text.Json;

namespace DemoFl.Privacy;

/// <summary>A validation's measures on one site's rows, beside the pooled ones. They are for its owner, and never sent.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Text">The question.</param>
/// <param name="Rows">The site's rows in it.</param>
/// <param name="Figures">The measures.</param>
internal sealed record OwnValidation(string Run, string Text, int Rows, OwnFigure[] Figures)
{
    public DateTimeOffset Time { get; init; }

    public static string PathOf(string book) => $"{book}.validations";

    /// <summary>The entries beside a disclosure log, oldest first.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static List<OwnValidation> Read(string book) => JsonLines.Read(PathOf(book), QuestionLogJson.Default.OwnValidation, out _);

    /// <summary>Appends the entry durably, unless a repeated round has done so.</summary>
    public void AppendTo(string book)
    {
        using var fileLock = OwnerBook.AcquireLock(book);
        var entries = JsonLines.Read(PathOf(book), QuestionLogJson.Default.OwnValidation, out int length);
        if (!entries.Exists(other => (other.Run, other.Text) == (Run, Text) && other.Figures.SequenceEqual(Figures)))
        {
            var entry = this with { Time = TimeProvider.System.GetUtcNow() };
            JsonLines.Append(PathOf(book), length, JsonSerializer.SerializeToUtf8Bytes(entry, QuestionLogJson.Default.OwnValidation));
        }
    }
}

/// <summary>One measure: the site's estimate with its 95 % interval, and the pooled estimate. Null is undefined.</summary>
internal sealed record OwnFigure(string Measure, double? Own, double? Low, double? High, double? Pooled);
