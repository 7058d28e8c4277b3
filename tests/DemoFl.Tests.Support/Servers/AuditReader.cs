using System.Text.Json;

namespace DemoFl.Tests;

/// <summary>Reads an audit log while its server writes it. A missing file reads as empty.</summary>
internal static class AuditReader
{
    public static string Text(string path)
    {
        if (!File.Exists(path))
        {
            return "";
        }

        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
        return reader.ReadToEnd();
    }

    public static JsonElement[] Lines(string path) =>
        [.. Text(path).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line))];
}
