using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Studies;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Evaluations;

/// <summary>An evaluation and its aggregates so far, in the order of their rounds. Stored and sent as JSON.</summary>
internal sealed record EvaluationState(int Format, EvaluationRequest Request)
{
    public const int Current = 1;

    /// <summary>The ids of the parties of the roll call.</summary>
    public string[] Parties { get; init; } = [];

    /// <summary>The sites that must contribute to a figure.</summary>
    public int MinSites { get; init; }

    /// <summary>Selects nothing. It is part of the first state, whose hash identifies a stored run.</summary>
    public bool HasRemarks { get; init; }

    /// <summary>The sum of the sites' keyed digests of their results, which every round must repeat.</summary>
    public long? Digest { get; init; }

    /// <summary>By model.</summary>
    public ModelCensus[] Census { get; init; } = [];

    /// <summary>By model and figure; zeros for one that is withheld.</summary>
    public Ratio[][] Totals { get; init; } = [];

    /// <summary>The <see cref="StudyState.Sums"/> of each <see cref="ClassCurve"/>.</summary>
    public double[][][] Curves { get; init; } = [];

    /// <summary>By model.</summary>
    public ConfusionMatrix[] Confusion { get; init; } = [];

    /// <summary>The figures of single sites; null if the job does not ask for them.</summary>
    public SiteRelease? BySite { get; init; }

    /// <summary>Whether the last round, in which owners see their own figures, has been summed.</summary>
    public bool HasEnded { get; init; }

    /// <summary>Whether a round had another <see cref="Digest"/>. Its sum is not kept.</summary>
    public bool HasChanged { get; init; }

    /// <summary>The number of rounds that the longest curve has had.</summary>
    [JsonIgnore]
    public int CurveSteps => Curves.Select(sums => sums.Length).DefaultIfEmpty().Max();

    /// <exception cref="InvalidDataException">The content is not such a state.</exception>
    public static EvaluationState In(ReadOnlyMemory<byte> content)
    {
        try
        {
            var state = JsonSerializer.Deserialize(content.Span, StudyJson.Default.EvaluationState);
            return state is { Format: Current } ? state : throw StudyState.Invalid();
        }
        catch (JsonException)
        {
            throw StudyState.Invalid();
        }
    }

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, StudyJson.Default.EvaluationState));
}
