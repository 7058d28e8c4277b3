using System.Text.Json.Serialization;

namespace DemoFl.Coordinator.Reports;

/// <summary>An evaluation round in reports and event lines.</summary>
/// <param name="Round">The round number.</param>
/// <param name="TrainingRounds">The training rounds behind the evaluated model.</param>
/// <param name="Parties">The parties that evaluated it.</param>
/// <param name="Examples">Their validation examples.</param>
/// <param name="Loss">The mean loss; null if none was measured.</param>
/// <param name="Accuracy">The accuracy; null if none was measured.</param>
/// <param name="Metrics">The named metrics that were measured; null for none.</param>
internal sealed record EvaluationRow(
    [property: JsonPropertyName("round")] ulong Round,
    [property: JsonPropertyName("trainingRounds")] int TrainingRounds,
    [property: JsonPropertyName("parties")] int Parties,
    [property: JsonPropertyName("examples")] ulong Examples,
    [property: JsonPropertyName("loss")] double? Loss,
    [property: JsonPropertyName("accuracy")] double? Accuracy,
    [property: JsonPropertyName("metrics")] IReadOnlyDictionary<string, double>? Metrics
)
{
    internal static EvaluationRow Of(CoordinatorEvent.Evaluated evaluated)
    {
        var totals = evaluated.Totals;
        var (loss, accuracy) = Judgement.OfParties(evaluated.Totals);
        return new EvaluationRow(
            evaluated.Round.Value,
            evaluated.Index,
            evaluated.Parties,
            totals.Evaluated,
            ReportedRound.Finite(loss),
            ReportedRound.Finite(accuracy),
            MetricText.Measured(totals.Metrics)
        );
    }

    internal string Describe() =>
        $"round {Round}: {Parties} parties evaluated the model after training round {TrainingRounds} "
        + $"on {Examples:N0} examples: {MetricText.Of("validation ", Loss, Accuracy, Metrics)}";
}
