using System.Text.Json.Serialization;
using DemoFl.Relay;

namespace DemoFl.Coordinator.Reports;

/// <summary>One committed round as it appears in reports and event lines.</summary>
internal sealed record ReportedRound
{
    [JsonPropertyName("round")]
    public ulong Round { get; init; }

    [JsonPropertyName("parties")]
    public int Parties { get; init; }

    [JsonPropertyName("intersection")]
    public int Intersection { get; init; }

    [JsonPropertyName("leaders")]
    public int Leaders { get; init; }

    [JsonPropertyName("seconds")]
    public double Seconds { get; init; }

    [JsonPropertyName("loss")]
    public double? Loss { get; init; }

    [JsonPropertyName("accuracy")]
    public double? Accuracy { get; init; }

    [JsonPropertyName("bytesUp")]
    public long BytesUp { get; init; }

    [JsonPropertyName("bytesDown")]
    public long BytesDown { get; init; }

    [JsonPropertyName("partyBytesUp")]
    public long PartyBytesUp { get; init; }

    [JsonPropertyName("trainingLoss")]
    public double? TrainingLoss { get; init; }

    [JsonPropertyName("trainingAccuracy")]
    public double? TrainingAccuracy { get; init; }

    /// <summary>"means" or "variances" of a round that measures columns; not there in training.</summary>
    [JsonPropertyName("stage")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Stage { get; init; }

    /// <summary>What was asked, where nothing was trained.</summary>
    [JsonPropertyName("subject")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Subject { get; init; }

    [JsonPropertyName("plot")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PlotRow? Plot { get; init; }

    [JsonPropertyName("clippedShare")]
    public double? ClippedShare { get; init; }

    /// <summary>True if the parties' loss, accuracy and metrics are of the model as received, on their validation data.</summary>
    [JsonPropertyName("validation")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsValidation { get; init; }

    /// <summary>True if the parties' loss, accuracy and metrics are of the model as received, on their training data.</summary>
    [JsonPropertyName("asReceived")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAsReceived { get; init; }

    [JsonPropertyName("metrics")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? Metrics { get; init; }

    /// <inheritdoc cref="RoundReport.IsExact"/>
    [JsonPropertyName("exact")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsExact { get; init; }

    [JsonPropertyName("clipping")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClippingRow? Clipping { get; init; }

    /// <inheritdoc cref="RoundReport.Repeats"/>
    [JsonPropertyName("repeats")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Repeats { get; init; }

    /// <inheritdoc cref="RoundReport.Progress"/>
    [JsonPropertyName("progress")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Learning.TaskProgress? Progress { get; init; }

    /// <summary>As <see cref="RoundReport.Sampled"/>. Only the report has them, and events do not.</summary>
    [JsonInclude]
    [JsonPropertyName("sampled")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string[]? Sampled { get; init; }

    public static ReportedRound Of(RoundReport report) => new()
    {
        Round = report.Round.Value, Parties = report.Parties, Intersection = report.Intersection, Leaders = report.Leaders,
        Seconds = Math.Round(report.Seconds, 4), Loss = Finite(report.Loss), Accuracy = Finite(report.Accuracy), BytesUp = report.Traffic.Up,
        BytesDown = report.Traffic.Down, PartyBytesUp = report.Traffic.PartiesUp, TrainingLoss = Finite(report.TrainingLoss),
        TrainingAccuracy = Finite(report.TrainingAccuracy), ClippedShare = Finite(report.ClippedShare), Stage = StageOf(report.Stage),
        IsAsReceived = report.IsAsReceived,
        IsValidation = report.IsValidation, Metrics = MetricText.Measured(report.Metrics), IsExact = report.IsExact,
        Clipping = report.Clipping is { } clipping ? ClippingRow.Of(clipping) : null, Repeats = report.Repeats, Progress = report.Progress,
        Subject = report.Subject, Plot = report.Plot is { } plot ? new PlotRow(plot.Title, [.. plot.Bars.Select(b => new BarRow(b.Label, b.Value))]) : null,
    };

    /// <summary>The JSON name of a round's stage; null for training.</summary>
    public static string? StageOf(TrainingStage stage) => stage == TrainingStage.Training ? null : stage.ToString().ToLowerInvariant();

    /// <summary>What a round before training has to show, in the place of a model's figures.</summary>
    public static string Measured(string stage) => $"the columns' {stage} are known";

    internal static double? Finite(double value) => double.IsFinite(value) ? value : null;
}

/// <summary>Bars that a round has to show.</summary>
internal sealed record PlotRow(
    [property: JsonPropertyName("title")] string Title, [property: JsonPropertyName("bars")] IReadOnlyList<BarRow> Bars
);

/// <summary>One bar.</summary>
internal sealed record BarRow([property: JsonPropertyName("label")] string Label, [property: JsonPropertyName("value")] double Value);
