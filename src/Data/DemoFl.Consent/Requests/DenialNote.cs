using System.Globalization;

namespace DemoFl.Consent;

/// <summary>An owner's reason for a denial. The owner types it, and the node never adds anything from its rows.</summary>
internal static class DenialNote
{
    /// <summary>With the refusal before it, a note fits into the reason that a server shows.</summary>
    public const int MaxLength = 200;

    public const string Readers = "Every viewer of the server can read the note, so write nothing about a person in it.";

    /// <summary>Why a note cannot be sent, or null.</summary>
    public static string? ObjectionTo(string note) =>
        note.Length > MaxLength || note.Any(BreaksLine) ? $"A note is one line of at most {MaxLength} characters. Shorten it." : null;

    /// <summary>Whether a character could end a line or reorder it.</summary>
    public static bool BreaksLine(char letter) =>
        char.GetUnicodeCategory(letter) is UnicodeCategory.Control or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
        || letter is (>= '\u202A' and <= '\u202E') or (>= '\u2066' and <= '\u2069');

    /// <summary>A refusal with the note, if there is one.</summary>
    public static string AddTo(string refusal, string note) => note is "" ? refusal : $"{refusal}, with the note \"{note}\"";
}
