using System.Globalization;
using System.Numerics;
using System.Text.Json.Nodes;
using YamlDotNet.RepresentationModel;

namespace DemoFl.Jobs;

/// <summary>One key of a job file.</summary>
/// <param name="Key">As written in the file and after <c>--set</c>.</param>
/// <param name="Default">As text.</param>
/// <param name="Range">What is allowed, for people.</param>
/// <param name="Meaning">What it does, for people.</param>
/// <param name="Form">What is allowed, as a fresh JSON schema of the value.</param>
internal abstract record JobSetting(string Key, string Default, string Range, string Meaning, Func<JsonObject> Form)
{
    private const int MaxTextLength = 1024;

    /// <summary>Whether a resumed run must have the same value.</summary>
    public bool Shapes { get; init; } = true;

    /// <summary>False if the job's canonical text covers the value in another way, such as by the hash of the task's first state.</summary>
    public bool IsInIdentity { get; init; } = true;

    /// <summary>Whether the value holds row expressions, which <see cref="SubmittedExpressions"/> rewrites.</summary>
    public bool HasExpressions { get; init; }

    /// <summary>Joins the items of a list in a job file; null if the key takes no list.</summary>
    public char? Separator { get; init; }

    /// <summary>Turns a map in a job file into the value's text; null if the key takes no map.</summary>
    public Func<YamlMappingNode, string>? OfMap { get; init; }

    /// <summary>The value and its one canonical form; null when the text is not allowed.</summary>
    public abstract (object? Value, string Canonical)? Read(string text);

    /// <summary>The error for a text that <see cref="Read"/> does not allow.</summary>
    public string ComplaintAbout(string text)
    {
        int? limit = (int?)Form()["maxLength"];
        string found = text.Length > limit ? $"has {text.Length:N0} characters, above the limit of {limit:N0}" : $"is '{Excerpt.Of(text)}'";
        return $"{Key} {found}; allowed: {Range}.";
    }

    public static JobSetting<string> Text(
        string key,
        string preset,
        string range,
        string meaning,
        Func<string, (string Value, string Canonical)>? parse = null
    )
    {
        return new(key, preset, range, meaning, TextForm, Parse);

        static JsonObject TextForm() => FormOf("string", ("minLength", 1), ("maxLength", MaxTextLength));

        (string Value, string Canonical)? Parse(string text)
        {
            if (text.Length is 0 or > MaxTextLength)
            {
                return null;
            }

            return parse?.Invoke(text) ?? (text, text);
        }
    }

    public static JobSetting<T> Integer<T>(string key, T preset, long low, long high, string meaning, bool shapes = true)
        where T : IBinaryInteger<T>
    {
        string presetText = preset.ToString(null, CultureInfo.InvariantCulture);
        return new(key, presetText, $"{low} to {high}", meaning, IntegerForm, Parse) { Shapes = shapes };

        JsonObject IntegerForm() => FormOf("integer", ("minimum", low), ("maximum", high));

        (T Value, string Canonical)? Parse(string text)
        {
            bool isInteger = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long value);
            bool isAllowed = isInteger && value >= low && value <= high;
            return isAllowed ? (T.CreateChecked(value), value.ToString(CultureInfo.InvariantCulture)) : null;
        }
    }

    public static JobSetting<double> Number(string key, double preset, double low, double high, string meaning, bool shapes = true)
    {
        string presetText = preset.ToString(CultureInfo.InvariantCulture);
        string range = string.Create(CultureInfo.InvariantCulture, $"{low} to {high}");
        return new(key, presetText, range, meaning, NumberForm, Parse) { Shapes = shapes };

        JsonObject NumberForm() => FormOf("number", ("minimum", low), ("maximum", high));

        (double Value, string Canonical)? Parse(string text)
        {
            bool isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double value);
            bool isAllowed = isNumber && value >= low && value <= high;
            return isAllowed ? (value, value.ToString(CultureInfo.InvariantCulture)) : null;
        }
    }

    public static JobSetting<T> Choice<T>(
        string key,
        string preset,
        string meaning,
        (string Name, T Value)[] choices,
        bool shapes = true,
        bool ignoresCase = false
    )
    {
        var names = choices.Select(choice => choice.Name);
        var comparison = ignoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        return new(key, preset, string.Join(", ", names), meaning, ChoiceForm, Parse) { Shapes = shapes };

        JsonObject ChoiceForm() => new() { ["enum"] = new JsonArray([.. names.Select(Literal)]) };

        (T Value, string Canonical)? Parse(string text)
        {
            int index = Array.FindIndex(choices, choice => choice.Name.Equals(text, comparison));
            return index < 0 ? null : (choices[index].Value, choices[index].Name);
        }
    }

    /// <summary>YAML has True and TRUE for the same.</summary>
    public static JobSetting<bool> Flag(string key, bool preset, string meaning, bool shapes = true) =>
        Choice(key, preset ? "true" : "false", meaning, [("false", false), ("true", true)], shapes, ignoresCase: true);

    /// <summary>A text of a form, which has one canonical way to write it.</summary>
    public static JobSetting<T> Patterned<T>(
        string key,
        string preset,
        string range,
        string pattern,
        string meaning,
        Func<string, (T Value, string Canonical)?> parse
    ) => new(key, preset, range, meaning, () => FormOf("string", ("pattern", pattern)), parse);

    /// <summary>A time as a number with the unit ms, s, m or h.</summary>
    public static JobSetting<TimeSpan> Duration(string key, string preset, TimeSpan low, TimeSpan high, string meaning)
    {
        string range = $"{DurationText.Show(low)} to {DurationText.Show(high)}";
        return Patterned<TimeSpan>(key, preset, range, DurationText.Pattern, meaning, Parse) with { Shapes = false };

        // A schema cannot say the range of a time; the reader does.
        (TimeSpan Value, string Canonical)? Parse(string text) =>
            DurationText.TryParse(text, out var value) && value >= low && value <= high ? (value, text) : null;
    }

    /// <summary>A scalar as YAML and JSON understand it unquoted: a number, a truth value or else text.</summary>
    public static JsonNode Literal(string text)
    {
        if (text is "true" or "false")
        {
            return text == "true";
        }

        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long integer))
        {
            return integer;
        }

        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number))
        {
            return number;
        }

        return text;
    }

    private static JsonObject FormOf(string type, params (string Key, JsonNode Value)[] limits)
    {
        var form = new JsonObject { ["type"] = type };
        foreach (var (key, value) in limits)
        {
            form.Add(key, value);
        }

        return form;
    }
}

/// <summary>A key with typed values, which <see cref="JobValues.Get"/> returns.</summary>
internal sealed record JobSetting<T>(
    string Key,
    string Default,
    string Range,
    string Meaning,
    Func<JsonObject> Form,
    Func<string, (T Value, string Canonical)?> Parse
) : JobSetting(Key, Default, Range, Meaning, Form)
{
    public override (object? Value, string Canonical)? Read(string text) =>
        Parse(text) is var (value, canonical) ? (value, canonical) : null;
}
