using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Migration;

/// <summary>
/// Turns the stored states of questions and plans into today's form, in memory. After a resumption the parties get the stored bytes too,
/// and convert them alike. No state selects other rounds than today's: it is converted, or refused.
/// </summary>
internal static class StudyMigration
{
    /// <summary>The revision of release 9. Its rounds are today's, apart from those of an imputation.</summary>
    private const int Release9 = 6;

    /// <exception cref="InvalidDataException">The question has begun with rounds that cannot be continued.</exception>
    /// <exception cref="JsonException">The content is not a question's state.</exception>
    public static StudyState Open(ReadOnlyMemory<byte> content)
    {
        using var json = JsonDocument.Parse(content);
        var root = json.RootElement;
        if (root.ValueKind != JsonValueKind.Object)
        {
            throw StudyState.Invalid();
        }

        if (root.TryGetProperty("inputs", out _))
        {
            return StudyState.Of(FirstStates.RegressionIn(root) ?? throw CannotResume());
        }

        var stored = root.Deserialize(StudyJson.Default.StudyState)!;
        var converted = stored with { Revision = StudyState.CurrentRevision };
        return stored switch
        {
            { Format: StudyState.Current, Revision: StudyState.CurrentRevision } => stored,
            { Format: > StudyState.Current } or { Revision: > StudyState.CurrentRevision } => throw StudyState.Invalid(),
            { Format: FirstStates.Format, Sums: [] } => StudyState.Of(stored.Question),
            { Format: StudyState.Current, Revision: Release9, Question.Imputations: null } => converted,
            { Format: StudyState.Current, Revision: Release8Sums.Revision } => Release8Sums.Convert(converted) ?? throw CannotResume(),
            _ => throw CannotResume(),
        };
    }

    /// <summary>
    /// An unfinished plan that cannot be continued begins again with its roll call. A plan that has settled no longer has its first list of
    /// sites, and is refused.
    /// </summary>
    /// <exception cref="InvalidDataException">The plan can neither be continued nor begin again.</exception>
    public static PlanState Open(PlanState stored)
    {
        if (stored.Parties is [] || stored.Revision == StudyState.CurrentRevision)
        {
            return stored;
        }

        if (stored.Revision > StudyState.CurrentRevision)
        {
            throw StudyState.Invalid();
        }

        var begun = stored.Plan.Questions.Take(stored.Finished.Length + Math.Sign(stored.Sums.Length));
        if (stored.Revision == Release9 && begun.All(question => question.Keys.Imputations is null))
        {
            return stored with { Revision = StudyState.CurrentRevision };
        }

        if (stored.Revision == Release8Sums.Revision && Release8Sums.Convert(stored) is { } converted)
        {
            return converted;
        }

        return stored.Current is null || stored.Plan.MaySettle ? throw CannotResume() : PlanState.Of(stored.Plan);
    }

    /// <summary>Up to release 8, a further stage asked whether all nodes knew the others.</summary>
    /// <exception cref="JsonException">The change is malformed.</exception>
    public static SiteChange? OpenSiteChange(JsonElement stored)
    {
        var change = JsonNode.Parse(stored.GetRawText());
        if (change is JsonObject fields && $"{fields["stage"]}" is "Support" or "Unsupported")
        {
            fields["stage"] = nameof(SiteChangeStage.Newcomers);
        }

        return change.Deserialize(StudyJson.Default.SiteChange);
    }

    /// <summary>
    /// An entry of the step log has the hash of a state as it was stored, which a converted state does not match. So an earlier entry
    /// belongs to no run that could continue it, and still counts as a fit.
    /// </summary>
    public static AnsweredStep Step(AnsweredStep stored) =>
        stored.Revision == StudyState.CurrentRevision ? stored : stored with { Run = "" };

    public static InvalidDataException CannotResume() =>
        new(
            "The question was begun with the methods of an earlier release, which cannot be continued. "
                + "If it has finished, read its result from the `result.*` files in its folder. "
                + "Otherwise ask it again with `demofl job retry`, or in a new folder."
        );
}
