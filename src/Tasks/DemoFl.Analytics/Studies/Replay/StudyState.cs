using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Migration;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Studies;

/// <summary>A question and the aggregates of its rounds so far. Stored and sent as JSON.</summary>
/// <param name="Format">The version of the rounds. An analysis that asks for other sums needs a new one.</param>
/// <param name="Question">The question.</param>
/// <param name="Parties">The ids of those who answered the first round.</param>
/// <param name="Sums">
/// One aggregate per round; empty if a party withheld it. The first holds the <see cref="PersonFindings"/> of the second.
/// </param>
internal sealed record StudyState(int Format, StudyQuestion Question, string[] Parties, double[][] Sums)
{
    public const int Current = 2;

    public const int CurrentRevision = 7;

    /// <summary>The version of the rules within the format. Parties replay a question, so all must follow the same ones.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Revision { get; init; }

    /// <summary>
    /// What the schema file says beyond its canonical form, by field. Null in the first state, whose hash is in the job's text.
    /// </summary>
    public ColumnNotes[]? Notes { get; init; }

    /// <summary>
    /// The job's k-min, if it sets one: the sites that must contribute to a sum which others leave at zero.
    /// </summary>
    public int? MinSites { get; init; }

    /// <summary>The rounds that follow the pooled result if the job sets by-site; otherwise null.</summary>
    public SiteRelease? BySite { get; init; }

    /// <summary>A question that has had no round.</summary>
    public static StudyState Of(StudyQuestion question) => new(Current, question, [], []) { Revision = CurrentRevision };

    /// <exception cref="InvalidDataException">The content is not a question's state, or cannot be continued.</exception>
    public static StudyState In(ReadOnlyMemory<byte> content)
    {
        try
        {
            return StudyMigration.Open(content);
        }
        catch (JsonException)
        {
            throw Invalid();
        }
    }

    public static InvalidDataException Invalid() => new("The study query is invalid.");

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, StudyJson.Default.StudyState));
}
