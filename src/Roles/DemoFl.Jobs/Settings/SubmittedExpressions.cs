using System.Text.Json.Nodes;
using DemoFl.Tables.Expressions;

namespace DemoFl.Jobs;

/// <summary>Gives a new job's expressions the meaning that they have in R, by writing them out in the spelling that is stored.</summary>
internal static class SubmittedExpressions
{
    public static IEnumerable<JobSetting> Settings => JobSettings.All.Where(setting => setting.HasExpressions);

    /// <summary>The job with its expressions rewritten; the same object if none changes. Applying it again changes nothing.</summary>
    /// <exception cref="FormatException">An expression is malformed, or becomes too long.</exception>
    public static JobValues Apply(JobValues values)
    {
        if (values.HasStoredExpressions)
        {
            return values;
        }

        foreach (var setting in Settings)
        {
            if (values.TextOf(setting.Key) is not { } text)
            {
                continue;
            }

            string rewritten = setting == QuestionsKey.Setting ? OfQuestions(values) : RNotation.WriteOut(text);
            if (rewritten != text)
            {
                values = values.With(setting, rewritten) ?? throw new ExpressionException(text, "it is too long once it is written out");
            }
        }

        return values;
    }

    private static string OfQuestions(JobValues plan)
    {
        var questions = new JsonObject();
        foreach (var (name, keys) in QuestionsKey.In(plan))
        {
            var rewritten = keys.Select(key => KeyValuePair.Create(key.Key, (JsonNode?)OfQuestion(key.Key, key.Value)));
            questions[name] = PlanTask.Naming(name, () => new JsonObject(rewritten));
        }

        return questions.ToJsonString();
    }

    private static string OfQuestion(string key, string text)
    {
        if (Settings.FirstOrDefault(known => known.Key == key) is not { } setting)
        {
            return text;
        }

        string joined = setting.Separator is { } separator && JobFile.ListIn(text) is { } items ? string.Join(separator, items) : text;
        string rewritten = RNotation.WriteOut(joined);
        return rewritten == joined ? text : rewritten;
    }
}
