using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Wire;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace DemoFl.Jobs;

/// <summary>The job key <c>config</c>: a YAML map that trainers receive as JSON, with its keys sorted.</summary>
internal static class ConfigKey
{
    public const string Key = "config";

    private const string None = "none";
    private const int MaxDepth = 8;

    public static readonly JobSetting<string> Setting = new(
        Key,
        None,
        $"none, or a map such as {{warmup: 3}} of up to {WireLimits.MaxText} bytes as JSON",
        "your own settings, which every trainer receives with each round's plan",
        () => new JsonObject { ["type"] = new JsonArray("object", "string") },
        Parse
    )
    {
        OfMap = map => ToJson(map) ?? "a map that is too large or too deeply nested",
    };

    /// <summary>A map as canonical JSON; null if it is too large or too deep, or has a key that is not a scalar.</summary>
    public static string? ToJson(YamlMappingNode map)
    {
        // Aliases can make a small document expand without end.
        int nodes = 0;
        try
        {
            string json = Convert(map, 0)!.ToJsonString();
            return Encoding.UTF8.GetByteCount(json) <= WireLimits.MaxText ? json : null;
        }
        catch (Exception e) when (e is FormatException or ArgumentException)
        {
            return null;
        }

        JsonNode? Convert(YamlNode node, int depth) =>
            (++nodes > WireLimits.MaxText || depth > MaxDepth ? null : node) switch
            {
                YamlScalarNode scalar => scalar.Style == ScalarStyle.Plain ? Typed(scalar.Value ?? "") : scalar.Value,
                YamlSequenceNode list => new JsonArray([.. list.Children.Select(item => Convert(item, depth + 1))]),
                YamlMappingNode inner when inner.Children.Keys.All(key => key is YamlScalarNode) => ConvertMap(inner, depth),
                _ => throw new FormatException(),
            };

        JsonObject ConvertMap(YamlMappingNode inner, int depth)
        {
            var members = inner.Children.Select(child => KeyValuePair.Create(child.Key.ToString(), Convert(child.Value, depth + 1)));
            return new JsonObject(members.OrderBy(member => member.Key, StringComparer.Ordinal));
        }
    }

    private static (string Value, string Canonical)? Parse(string text)
    {
        try
        {
            string? json = text == None ? "{}" : JsonOfMapping(text);
            if (json is null)
            {
                return null;
            }

            return json == "{}" ? ("", None) : (json, json);
        }
        catch (YamlException)
        {
            return null;
        }
    }

    /// <summary>An unquoted scalar as null, a boolean, a decimal number or text. A float stays one: 1.0 is not written as 1.</summary>
    private static JsonNode? Typed(string text)
    {
        var culture = CultureInfo.InvariantCulture;
        if (Int128.TryParse(text, NumberStyles.AllowLeadingSign, culture, out var integer))
        {
            return JsonNode.Parse(integer.ToString(culture));
        }

        if (double.TryParse(text, NumberStyles.Float, culture, out double number) && double.IsFinite(number))
        {
            string digits = number.ToString("R", culture);
            return JsonNode.Parse(digits.AsSpan().ContainsAny('.', 'E') ? digits : $"{digits}.0");
        }

        if (text is "" or "~" or "null" or "Null" or "NULL")
        {
            return null;
        }

        if (bool.TryParse(text, out bool truth))
        {
            return JsonValue.Create(truth);
        }

        return JsonValue.Create(text);
    }

    private static string? JsonOfMapping(string yaml) =>
        YamlText.Load(yaml).Documents is [{ RootNode: YamlMappingNode map }] ? ToJson(map) : null;
}
