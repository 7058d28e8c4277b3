using System.Text.Json.Nodes;

namespace DemoFl.Jobs;

/// <summary>Job keys that are not in the canonical text, because the hash of a task's first state covers them.</summary>
internal static class QueryKey
{
    public const string None = "none";

    private const int MaxLength = 1 << 16;

    /// <param name="key">The key.</param>
    /// <param name="range">The allowed values, for people.</param>
    /// <param name="meaning">The description in the reference.</param>
    /// <param name="separator">Joins the items if a job file gives a list; null if it may not.</param>
    public static JobSetting<string> Text(string key, string range, string meaning, char? separator = null) =>
        new(
            key,
            None,
            $"{None}, {range}",
            meaning,
            () => FormOf(separator),
            text => text.Length is > 0 and <= MaxLength ? (text, text) : null
        )
        {
            IsInIdentity = false,
            Separator = separator,
        };

    /// <summary>A <see cref="Text"/> of row expressions, or a formula.</summary>
    public static JobSetting<string> Expression(string key, string range, string meaning, char? separator = null) =>
        Text(key, range, meaning, separator) with
        {
            HasExpressions = true,
        };

    public static JobSetting<int> Integer(string key, int preset, int low, int high, string meaning) =>
        JobSetting.Integer(key, preset, low, high, meaning) with
        {
            IsInIdentity = false,
        };

    /// <summary>False by default.</summary>
    public static JobSetting<bool> Flag(string key, string meaning) => JobSetting.Flag(key, false, meaning) with { IsInIdentity = false };

    /// <summary>The first choice is the default.</summary>
    public static JobSetting<string> Choice(string key, string meaning, params string[] choices) =>
        JobSetting.Choice(key, choices[0], meaning, [.. choices.Select(c => (c, c))], ignoresCase: true) with
        {
            IsInIdentity = false,
        };

    /// <summary>The key's value; null if it is <c>none</c>.</summary>
    public static string? TextOf(this JobValues values, string key) =>
        values.Texts.GetValueOrDefault(key) is { } text and not None ? text : null;

    /// <inheritdoc cref="TextOf(JobValues, string)"/>
    public static string? TextOf(this JobValues values, JobSetting<string> setting) => values.TextOf(setting.Key);

    private static JsonObject FormOf(char? separator) =>
        new()
        {
            ["type"] = separator is null ? "string" : new JsonArray("array", "string"),
            ["minLength"] = 1,
            ["maxLength"] = MaxLength,
        };
}
