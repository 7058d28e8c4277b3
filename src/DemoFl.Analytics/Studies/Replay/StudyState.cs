using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.BySite;
using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>A question and the aggregates of its rounds so far. Stored and sent as JSON.</summary>
/// <param name="Format">The version of the rounds. An analysis that asks for other sums needs a new one.</param>
/// <param name="Question">The question.</param>
/// <param name="Parties">The ids of those who answered the first round.</param>
/// <param name="Sums">
/// One aggregate per round; empty if a party withheld it. The first, whose value earlier nodes ignore, holds the
/// <see cref="PersonFindings"/> of the second.
/// </param>
internal sealed record StudyState(int Format, StudyQuestion Question, string[] Parties, double[][] Sums)
{
    public const int Current = 2;

    public const int CurrentRevision = 5;

    /// <summary>
    /// The version of the coordinator's rules within the format, set by the first round. Nodes of release 4 ignore it, so a revision may
    /// end a question earlier, but their answers to its rounds must stay right.
    /// </summary>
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

    /// <summary>The first state. The first round decides the format of the others.</summary>
    public static StudyState Of(StudyQuestion question) => new(Release3Study.Format, question, [], []);

    /// <summary>Parses a state; null if the content is something else.</summary>
    public static StudyState? Find(ReadOnlyMemory<byte> content)
    {
        try
        {
            return
                JsonSerializer.Deserialize(content.Span, StudyJson.Default.StudyState) is { Format: Release3Study.Format or Current } state
                ? state
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <exception cref="InvalidDataException">The content is not a state of this release.</exception>
    public static StudyState In(ReadOnlyMemory<byte> content) => Find(content) ?? throw Invalid();

    public static InvalidDataException Invalid() => new("The study query is invalid, or of a later release.");

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, StudyJson.Default.StudyState));
}
