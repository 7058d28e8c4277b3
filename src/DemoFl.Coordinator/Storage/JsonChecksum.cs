using System.Text;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// Protects a stored JSON object that has no hash elsewhere. Its last field, <c>checksum</c>, is the CRC-32C of the text before that
/// field's value, without carriage returns. The file stays plain JSON, and one write replaces content and checksum together.
/// </summary>
internal static class JsonChecksum
{
    private const string Key = "\"checksum\": \"";
    private const int Digits = 8;

    /// <summary>The field, the closing brace and their white space fit into so many characters.</summary>
    private const int Tail = 32;

    /// <param name="json">An object, indented or on one line.</param>
    public static string Add(string json)
    {
        string fields = json[..json.LastIndexOf('}')].TrimEnd();
        bool isIndented = fields.Contains('\n');
        string covered = $"{fields}{(fields == "{" ? "" : ",")}{(isIndented ? "\n  " : "")}{Key}";
        return $"{covered}{Of(covered)}\"{(isIndented ? "\n" : "")}}}";
    }

    /// <summary>Returns the object without its checksum, or null if that does not match. Text without one is unchanged.</summary>
    public static string? Verify(string text)
    {
        int key = text.LastIndexOf(Key, StringComparison.Ordinal);
        if (key < 0 || key < text.TrimEnd().Length - Tail)
        {
            return HasDamagedKey(text) ? null : text;
        }

        string covered = text[..(key + Key.Length)];
        string rest = text[covered.Length..];
        bool matches = rest.StartsWith($"{Of(covered)}\"", StringComparison.Ordinal) && rest[(Digits + 1)..].Trim(' ', '\r', '\n') == "}";
        return matches ? text[..key].TrimEnd().TrimEnd(',') + "}" : null;
    }

    /// <summary>Whether the last field's name differs from the checksum's in one character.</summary>
    private static bool HasDamagedKey(string text)
    {
        int start = text.LastIndexOf('"') - Digits - Key.Length;
        return start >= 0 && Key.Where((character, index) => text[start + index] != character).Count() == 1;
    }

    private static string Of(string text) => $"{Checksum.Crc32C(Encoding.UTF8.GetBytes(text.Replace("\r", ""))):x8}";
}
