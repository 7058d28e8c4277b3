using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DemoFl.Analytics.Plans;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace DemoFl.Jobs;

/// <summary>The job key <c>questions</c>: by name, the keys of each question. Its canonical form is JSON, in the file's order.</summary>
internal static partial class QuestionsKey
{
    public const string Key = "questions";

    private const int MaxLength = 1 << 16;

    public static readonly JobSetting<string> Setting = new(
        Key,
        QueryKey.None,
        $"none, or a map of up to {StudyPlan.MaxQuestions} names (a-z, 0-9 and _), each with a map such as {{task: table-one, by: arm}}",
        "the plan's questions; each takes the keys of its task, and may replace the plan's where, complete and sites, or add to its derive",
        () => new JsonObject { ["type"] = new JsonArray("object", "string") },
        Parse
    )
    {
        IsInIdentity = false,
        HasExpressions = true,
        OfMap = map => ToJson(map) ?? $"a map with {string.Join(", ", map.Children.Keys.OfType<YamlScalarNode>().Take(10))}",
    };

    /// <summary>Each question's keys, with values as <c>--set</c> takes them.</summary>
    public static IEnumerable<(string Name, Dictionary<string, string> Keys)> In(JobValues values)
    {
        var questions = JsonNode.Parse(values.TextOf(Key) ?? "{}")!.AsObject();
        return questions.Select(question => (question.Key, KeysIn(question.Value!)));
    }

    private static Dictionary<string, string> KeysIn(JsonNode question) =>
        question.AsObject().ToDictionary(key => key.Key, key => key.Value!.GetValue<string>());

    private static (string Value, string Canonical)? Parse(string text)
    {
        try
        {
            string? json = text == QueryKey.None ? text : JsonOfMapping(text);
            return json is null ? null : (json, json);
        }
        catch (YamlException)
        {
            return null;
        }
    }

    private static string? ToJson(YamlMappingNode map)
    {
        // Aliases can make a small document expand, so its length is counted on the way.
        var questions = new JsonObject();
        int length = 0;
        foreach (var (name, question) in map.Children)
        {
            if (name is not YamlScalarNode { Value: { } text } || !Name().IsMatch(text) || question is not YamlMappingNode keys)
            {
                return null;
            }

            var own = new JsonObject();
            questions[text] = own;
            foreach (var (key, node) in keys.Children)
            {
                if (key is not YamlScalarNode { Value: { } known } || TextOf(node) is not { } value)
                {
                    return null;
                }

                length += value.Length;
                if (length > MaxLength)
                {
                    return null;
                }

                own[known] = value;
            }
        }

        return questions.Count is > 0 and <= StudyPlan.MaxQuestions ? questions.ToJsonString() : null;
    }

    private static string? TextOf(YamlNode node) =>
        node switch
        {
            YamlScalarNode scalar => scalar.Value,
            YamlSequenceNode list => JsonOfList(list),
            YamlMappingNode map => ConfigKey.ToJson(map),
            _ => null,
        };

    /// <summary>Null unless all items are scalars, and together short enough.</summary>
    private static string? JsonOfList(YamlSequenceNode list)
    {
        if (!list.Children.All(item => item is YamlScalarNode))
        {
            return null;
        }

        var items = list.Select(item => $"{item}");
        return items.Sum(item => (long)item.Length) <= MaxLength ? JsonSerializer.Serialize(items) : null;
    }

    /// <summary>A name becomes part of file names, in which a hyphen separates it from the name of a table.</summary>
    [GeneratedRegex(@"\A[a-z0-9][a-z0-9_]{0,62}\z")]
    private static partial Regex Name();

    private static string? JsonOfMapping(string yaml) =>
        YamlText.Load(yaml).Documents is [{ RootNode: YamlMappingNode map }] ? ToJson(map) : null;
}
