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
        using var text = new MemoryStream();
        Write(Encoding.UTF8.GetBytes(json), text);
        return Encoding.UTF8.GetString(text.ToArray());
    }

    /// <summary>Writes an object in UTF-8 with its checksum. It copies nothing, because a long run's report has megabytes.</summary>
    public static void Write(ReadOnlySpan<byte> json, Stream file)
    {
        var fields = json[..json.LastIndexOf((byte)'}')].TrimEnd(" \t\r\n"u8);
        bool isIndented = fields.Contains((byte)'\n');
        string comma = fields.SequenceEqual("{"u8) ? "" : ",";
        byte[] key = Encoding.UTF8.GetBytes($"{comma}{(isIndented ? "\n  " : "")}{Key}");
        uint checksum = Checksum.Crc32C(key, earlier: Of(fields));
        file.Write(fields);
        file.Write(key);
        file.Write(Encoding.UTF8.GetBytes($"{checksum:x8}\"{(isIndented ? "\n" : "")}}}"));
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
        uint checksum = Of(Encoding.UTF8.GetBytes(covered));
        bool matches = rest.StartsWith($"{checksum:x8}\"", StringComparison.Ordinal) && rest[(Digits + 1)..].Trim(' ', '\r', '\n') == "}";
        return matches ? text[..key].TrimEnd().TrimEnd(',') + "}" : null;
    }

    /// <summary>Whether the last field's name differs from the checksum's in one character.</summary>
    private static bool HasDamagedKey(string text)
    {
        int start = text.LastIndexOf('"') - Digits - Key.Length;
        return start >= 0 && Key.Where((character, index) => text[start + index] != character).Count() == 1;
    }

    private static uint Of(ReadOnlySpan<byte> text)
    {
        uint checksum = 0;
        foreach (var part in text.Split((byte)'\r'))
        {
            checksum = Checksum.Crc32C(text[part], checksum);
        }

        return checksum;
    }
}
