using System.Text.Encodings.Web;
using System.Text.Json;

namespace DemoFl.Hosting;

/// <summary>Writes lines of configuration files and profiles. Values are quoted, so no value can add a key.</summary>
internal static class OptionLine
{
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Of(string key, params IEnumerable<string> values)
    {
        string[] quoted = [.. values.Select(value => JsonSerializer.Serialize(value, Unescaped))];
        return quoted is [var one] ? $"{key}: {one}\n" : $"{key}: [{string.Join(", ", quoted)}]\n";
    }
}
