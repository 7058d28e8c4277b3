using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Migration;
using DemoFl.Analytics.Studies;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Plans;

/// <summary>A plan and the aggregates of its rounds so far. Questions run one after another. Stored and sent as JSON.</summary>
/// <param name="Format">The <see cref="StudyState.Format"/> of the questions' rounds.</param>
/// <param name="Plan">The plan.</param>
/// <param name="Parties">The parties' ids, in the order of the plan's sites; empty until the roll call, which is the first round.</param>
/// <param name="Finished">The questions that have ended, in the plan's order.</param>
/// <param name="Sums">The aggregates of the current question.</param>
internal sealed record PlanState(int Format, StudyPlan Plan, string[] Parties, FinishedQuestion[] Finished, double[][] Sums)
{
    /// <summary>The <see cref="StudyState.Revision"/> of the questions, set by the roll call.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Revision { get; init; }

    /// <summary>The rounds that follow the pooled result if the job sets by-site; otherwise null.</summary>
    public SiteRelease? BySite { get; init; }

    /// <summary>The small differences that sites of a project have named in the roll call; null if there are none.</summary>
    public PooledDifferences? Differences { get; init; }

    /// <summary>The plan's own filter, for the report. The roll call sets it, because an approved plan's text lacks it.</summary>
    public string? Where { get; init; }

    /// <summary>The question that the next round belongs to; null after the last.</summary>
    [JsonIgnore]
    public PlannedQuestion? Current => Plan.Questions.ElementAtOrDefault(Finished.Length);

    /// <summary>The final state of a plan's one question, as if it had been asked by itself; null for any other plan.</summary>
    [JsonIgnore]
    public StudyState? OnlyQuestion =>
        Plan.Questions is [var planned] && Finished is [var finished] ? StateOf(planned, finished.Sums) with { BySite = BySite } : null;

    public static PlanState Of(StudyPlan plan) => new(StudyState.Current, plan, [], [], []);

    /// <exception cref="InvalidDataException">The content is not a plan's state, or cannot be continued.</exception>
    public static PlanState In(ReadOnlyMemory<byte> content) => Find(content) ?? throw StudyState.Invalid();

    /// <summary>Null if the content is not a plan's state.</summary>
    /// <exception cref="InvalidDataException">The plan cannot be continued.</exception>
    public static PlanState? Find(ReadOnlyMemory<byte> content)
    {
        try
        {
            return JsonSerializer.Deserialize(content.Span, StudyJson.Default.PlanState) is { Format: StudyState.Current } state
                ? StudyMigration.Open(state)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>A question's state, as if only its own sites had been asked.</summary>
    public StudyState StateOf(PlannedQuestion planned, double[][] sums)
    {
        var parties = Plan.Sites is [] ? Parties : planned.Sites.Select(site => Parties[Array.IndexOf(Plan.Sites, site)]);
        return StudyState.Of(Plan.QuestionOf(planned)) with
        {
            Parties = [.. parties.Order(StringComparer.Ordinal)],
            Sums = sums,
            Notes = Plan.Notes,
            MinSites = Plan.NamedKMin,
        };
    }

    /// <summary>Ends the current question. One that has failed keeps none of its sums.</summary>
    public PlanState Finish(string? failure) =>
        this with
        {
            Finished = [.. Finished, new FinishedQuestion(failure is null ? Sums : []) { Failure = failure }],
            Sums = [],
        };

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, StudyJson.Default.PlanState));
}

/// <param name="Sums">The aggregates from which the result follows.</param>
internal sealed record FinishedQuestion(double[][] Sums)
{
    /// <summary>The reason why the question has no result, or null.</summary>
    public string? Failure { get; init; }
}
