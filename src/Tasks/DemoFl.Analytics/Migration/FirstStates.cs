using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Migration;

/// <summary>
/// The first states of questions, as release 8 wrote them. Their hashes identify stored runs and owners' approvals, so they keep that form.
/// They hold only the question, and select no rounds.
/// </summary>
internal static class FirstStates
{
    public const int Format = 1;

    public static SubjectState Of(StudyQuestion question) => new StudyState(Format, question, [], []).ToState();

    /// <summary>The first state of a <see cref="TargetRegression"/>: that of the engine of releases 2 and 3.</summary>
    /// <param name="question">The question.</param>
    /// <param name="level">The level that the job names, or null.</param>
    public static SubjectState OfRegression(StudyQuestion question, ProtectionLevel? level)
    {
        var json = new JsonObject
        {
            ["schema"] = question.Schema,
            ["inputs"] = JsonNode.Parse($"[{question.Inputs}]"),
            ["family"] = $"{Enum.Parse<RegressionFamily>(question.Family!, ignoreCase: true)}",
            ["least"] = question.MinRows,
            ["stage"] = "Sizes",
            ["level"] = $"{level}",
            ["parties"] = new JsonArray(),
            ["sizes"] = new JsonArray(),
            ["isRecount"] = false,
            ["areNearlyAllUsed"] = false,
            ["barred"] = new JsonArray(),
            ["barredRows"] = 0,
            ["scales"] = new JsonArray(),
            ["steps"] = 0,
            ["coefficients"] = new JsonArray(),
            ["before"] = new JsonArray(),
            ["deviance"] = 0,
            ["nullDeviance"] = 0,
            ["covariance"] = new JsonArray(),
        };
        if (level is null)
        {
            json.Remove("level");
        }

        return new SubjectState(System.Text.Encoding.UTF8.GetBytes(json.ToJsonString()));
    }

    /// <summary>The inverse of <see cref="OfRegression"/>; null if that engine has had a round.</summary>
    /// <exception cref="JsonException">The state is malformed.</exception>
    public static StudyQuestion? RegressionIn(JsonElement state)
    {
        var stored = state.Deserialize(StudyJson.Default.StoredRegression)!;
        var question = new StudyQuestion(TargetRegression.Name, stored.Schema, stored.Level != ProtectionLevel.Audited, stored.Least)
        {
            Inputs = string.Join(',', stored.Inputs),
            Family = $"{stored.Family}".ToLowerInvariant(),
        };
        return stored.Parties is [] ? question : null;
    }
}

/// <summary>The members of that engine's state that hold the question, and the parties of its first round.</summary>
internal sealed record StoredRegression(
    string Schema,
    int[] Inputs,
    RegressionFamily Family,
    int Least,
    string[] Parties,
    ProtectionLevel? Level = null
);
