using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

// Release 3 read typed durations as seconds, whatever the field's unit. A task that converts them says so, and one that does not say so
// keeps the seconds. The note is not hashed: earlier nodes drop it, and would refuse every schema with a column such as age_years.
public sealed partial class TableTask
{
    private const string DurationsPart = "durations";
    private const string DurationsNote = $",\"{DurationsPart}\":\"unit\"";

    /// <summary>The part of a <see cref="Text"/> that is hashed.</summary>
    internal static string HashedPartOf(string text) => Without(Without(text, DurationsNote), DrawsNote);

    internal static bool HasDurationsNote(string text) => EndsWith(text, DurationsNote);

    /// <summary>The <see cref="Hash"/> of the task with this text.</summary>
    internal static Hash256 HashOf(string text) => Hash256.Of(Encoding.UTF8.GetBytes(HashedPartOf(text)));

    private static bool EndsWith(string text, string note) => text.EndsWith(note + "}", StringComparison.Ordinal);

    private static string Without(string text, string note) => EndsWith(text, note) ? text[..^(note.Length + 1)] + "}" : text;

    private static string WithDurations(string text, TableSchema schema) =>
        schema.ConvertsDurations ? text.Insert(text.Length - 1, DurationsNote) : text;

    private static TableSchema AsTrained(TableSchema schema, JsonObject task) =>
        schema.ConvertsDurations && !task.ContainsKey(DurationsPart) ? schema.WithDurationsInSeconds() : schema;
}
