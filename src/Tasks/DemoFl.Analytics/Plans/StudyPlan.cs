using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.Studies;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Plans;

/// <summary>Named questions about one schema, which owners approve together. An approval covers exactly its <see cref="Text"/>.</summary>
/// <param name="Purpose">The author's explanation, or empty.</param>
/// <param name="Schema">The schema's canonical JSON.</param>
/// <param name="Notes">The labels and orders of the schema's fields.</param>
/// <param name="MinRows">The minimum row count m of every question.</param>
/// <param name="MinSites">The job's k-min: the fewest sites whose rows are in any sum.</param>
/// <param name="Sites">The names of all sites, sorted; empty if every party answers every question, whatever its name.</param>
/// <param name="Questions">In the order of the report.</param>
internal sealed record StudyPlan(
    string Purpose,
    string Schema,
    ColumnNotes[] Notes,
    int MinRows,
    int MinSites,
    string[] Sites,
    PlannedQuestion[] Questions
)
{
    /// <summary>The same if the job sets it; otherwise null. See <see cref="StudyState.MinSites"/>.</summary>
    public int? NamedKMin { get; init; }

    /// <summary>The ID of its project's request, or null. The approval of a project's plan thus covers no job outside it.</summary>
    public string? Project { get; init; }

    /// <summary>Whether the plan may run without its sites that are too small or away.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MaySettle { get; init; }

    /// <summary>The task's name, and the subject of its rounds.</summary>
    public const string Name = "study";

    public const int MaxQuestions = 100;

    /// <summary>The longest <see cref="Text"/>, so that it fits into a job's announcement.</summary>
    public const int MaxLength = 1 << 20;

    /// <summary>The canonical JSON.</summary>
    [JsonIgnore]
    public string Text => JsonSerializer.Serialize(this, StudyJson.Default.StudyPlan);

    /// <summary>The names of the questions' tasks, as owners allow them.</summary>
    [JsonIgnore]
    public IEnumerable<string> Tasks => Questions.Select(question => question.Declaration.Task).Distinct();

    /// <summary>Parses a plan; null unless it is valid, and has no unknown part.</summary>
    public static StudyPlan? Find(string text)
    {
        try
        {
            var plan = JsonSerializer.Deserialize(text, StudyJson.Default.StudyPlan);
            return plan?.Text == text && plan.IsValid() ? plan : null;
        }
        catch (Exception e) when (e is JsonException or FormatException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>The plan without its other sites.</summary>
    public StudyPlan Among(string[] sites) =>
        this with
        {
            Sites = [.. Sites.Intersect(sites)],
            Questions = Array.ConvertAll(Questions, question => question with { Sites = [.. question.Sites.Intersect(sites)] }),
        };

    /// <summary>Whether a question has lost so many of its sites that it must not be asked.</summary>
    public bool HasTooFewSites(PlannedQuestion planned) => MaySettle && Sites is not [] && planned.Sites.Length < MinSites;

    /// <summary>A question as it is answered.</summary>
    public StudyQuestion QuestionOf(PlannedQuestion planned) =>
        planned.Keys with
        {
            Schema = Schema,
            MinRows = MinRows,
            IsStrict = false,
            IsApproved = true,
        };

    /// <summary>The schema fields that a question reads.</summary>
    public ImmutableArray<int> FieldsOf(PlannedQuestion planned) => new Cohort(Analysis.Of(QuestionOf(planned))).Fields;

    /// <summary>Whether a site's rows are part of a question.</summary>
    public bool Asks(PlannedQuestion planned, string site) => Sites is [] || planned.Sites.Contains(site);

    /// <summary>The longest answer to any round of a question, in 64-bit words. Computing it validates the question.</summary>
    /// <exception cref="FormatException">The question does not fit the schema.</exception>
    public int MaxWordsOf(PlannedQuestion planned) =>
        Study.Of(new StudyState(StudyState.Current, QuestionOf(planned), [], [])).Sums.MaxWords;

    private static bool AreDistinct(IEnumerable<string?> names) =>
        names.CountBy(name => name ?? "").All(n => n is { Key: not "", Value: 1 });

    private bool IsValid() =>
        Questions.Length is > 0 and <= MaxQuestions
        && AreDistinct(Sites)
        && AreDistinct(Questions.Select(question => question?.Name))
        && Questions.All(IsValid);

    private bool IsValid(PlannedQuestion question)
    {
        if (!AreDistinct(question.Sites) || !question.Sites.All(Sites.Contains))
        {
            return false;
        }

        // A question names sites exactly if the plan does.
        return (question.Sites is []) == (Sites is []) && MaxWordsOf(question) > 0;
    }
}

/// <summary>One question of a plan.</summary>
/// <param name="Name">Unique within the plan.</param>
/// <param name="Sites">The sites whose rows it covers, sorted.</param>
/// <param name="Keys">The question without the members that <see cref="StudyPlan.QuestionOf"/> supplies.</param>
internal sealed record PlannedQuestion(string Name, string[] Sites, StudyQuestion Keys)
{
    /// <summary>The declaration of the same question outside a plan, which reveals as much.</summary>
    [JsonIgnore]
    public Declaration Declaration => Declarations.OfSubject(StudyQuestion.SubjectOf(Keys.Task, isStrict: false));

    public static PlannedQuestion Of(string name, IEnumerable<string> sites, StudyQuestion question) =>
        new(name, [.. sites.Order(StringComparer.Ordinal)], question with { Schema = "", IsStrict = false, MinRows = 0 });
}
