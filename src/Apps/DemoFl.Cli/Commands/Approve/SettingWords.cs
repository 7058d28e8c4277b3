using System.Text.Json;

namespace DemoFl.Cli.Commands;

/// <summary>A job stores a list or a map as JSON. Its owner reads it as in a job file, without JSON's escapes.</summary>
internal static class SettingWords
{
    /// <param name="setting">A key and its value, as in <c>config={"lr":0.1}</c>.</param>
    public static string Of(string setting)
    {
        if (setting.Split('=', 2) is not [var key, ['{' or '[', ..] value])
        {
            return setting;
        }

        try
        {
            using var json = JsonDocument.Parse(value);
            return $"{key}={TextOf(json.RootElement)}";
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The server's text need not be JSON, and its escapes need not be Unicode.
            return setting;
        }
    }

    private static string TextOf(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Array => $"[{string.Join(", ", value.EnumerateArray().Select(TextOf))}]",
            JsonValueKind.Object => $"{{{string.Join(", ", value.EnumerateObject().Select(TextOf))}}}",
            JsonValueKind.String => Quoted(value.GetString()!),
            _ => value.GetRawText(),
        };

    private static string TextOf(JsonProperty member) => $"{Quoted(member.Name)}: {TextOf(member.Value)}";

    /// <summary>Quotes a text that could be mistaken for several items, or for none.</summary>
    private static string Quoted(string text)
    {
        bool isAmbiguous = text is "" || text.Any(",:[]{}'".Contains);
        return isAmbiguous ? $"'{text.Replace("'", "''", StringComparison.Ordinal)}'" : text;
    }
}
