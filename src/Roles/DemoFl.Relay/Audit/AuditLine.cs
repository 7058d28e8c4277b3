using System.Buffers;
using System.Text;
using System.Text.Json;
using DemoFl.Protocol;

namespace DemoFl.Relay.Audit;

/// <summary>
/// One line of the audit file: a JSON object in ASCII, everything else escaped, every text bounded. Its number <c>n</c> and the hash <c>prev</c> of the line
/// before it are added when it is written.
/// </summary>
internal static class AuditLine
{
    /// <summary>No line is longer, in bytes: four texts of characters that take six bytes each, an id and the field names.</summary>
    public const int MaxBytes = 8 * 1024;

    private static readonly string[] KindNames = [.. Enum.GetNames<AuditKind>().Select(JsonNamingPolicy.SnakeCaseLower.ConvertName)];

    /// <summary>What happened.</summary>
    public static byte[] Of(DateTimeOffset time, in AuditEvent happened)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line))
        {
            Begin(json, time, happened.Kind, happened.Peer);
            if (happened.Session is { } session)
            {
                json.WriteString("node", Convert.ToHexStringLower(session.Node.Value.ToArray()));
                json.WriteString("name", AuditText.Shortened(session.Credentials.Name));
            }

            json.WriteString("what", AuditText.Shortened(happened.What));
            json.WriteString("reason", AuditText.Shortened(happened.Reason));
            json.WriteEndObject();
        }

        return line.WrittenSpan.ToArray();
    }

    /// <summary>A user's action.</summary>
    public static byte[] Of(DateTimeOffset time, AuditedAction action)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line))
        {
            Begin(json, time, AuditKind.Operated, action.Peer);
            json.WriteString("user", AuditText.Shortened(action.User));
            json.WriteString("action", action.Action);
            if (action.Job is { } job)
            {
                json.WriteNumber("job", job);
            }

            json.WriteString("what", AuditText.Shortened(action.Path));
            json.WriteString("reason", AuditText.Shortened(action.Description));
            json.WriteEndObject();
        }

        return line.WrittenSpan.ToArray();
    }

    /// <summary>How many more of a kind came from a peer than have lines of their own.</summary>
    public static byte[] More(DateTimeOffset time, AuditKind kind, string peer, long count)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line))
        {
            Begin(json, time, kind, peer);
            json.WriteNumber("more", count);
            json.WriteEndObject();
        }

        return line.WrittenSpan.ToArray();
    }

    private static void Begin(Utf8JsonWriter json, DateTimeOffset time, AuditKind kind, string peer)
    {
        json.WriteStartObject();
        json.WriteString("time", time.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", System.Globalization.CultureInfo.InvariantCulture));
        json.WriteString("kind", KindNames[(int)kind]);
        json.WriteString("peer", AuditText.Shortened(peer));
    }

    /// <summary>The whole line, with its line break, behind another one.</summary>
    public static byte[] Linked(ReadOnlySpan<byte> entry, ChainLink before) =>
        [.. entry[..^1], .. Encoding.ASCII.GetBytes($",\"n\":{before.Number + 1},\"prev\":\"{before.Hash}\"}}\n")];

    /// <summary>Its number and what it says of the line before it; null for an object without them.</summary>
    /// <exception cref="JsonException">This is no line of an audit.</exception>
    public static (long Number, Hash256 Previous)? LinkOf(ReadOnlySpan<byte> line)
    {
        var reader = new Utf8JsonReader(line);
        using var json = JsonDocument.ParseValue(ref reader);
        var fields = json.RootElement;
        if (fields.ValueKind != JsonValueKind.Object || reader.BytesConsumed != line.Length)
        {
            throw new JsonException();
        }

        return fields.TryGetProperty("n", out var n) && n.ValueKind == JsonValueKind.Number && n.TryGetInt64(out long number) && number > 0
            && fields.TryGetProperty("prev", out var prev) && prev.ValueKind == JsonValueKind.String
            && prev.GetString() is { Length: 2 * Hash256.Size } hex && hex.All(char.IsAsciiHexDigitLower)
            ? (number, new Hash256(Convert.FromHexString(hex)))
            : null;
    }
}
