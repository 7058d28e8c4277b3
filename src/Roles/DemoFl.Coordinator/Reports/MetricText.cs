using DemoFl.Relay;

namespace DemoFl.Coordinator.Reports;

/// <summary>Formats a model's metrics, leaving out those that were not measured.</summary>
internal static class MetricText
{
    /// <summary>The values of the named metrics that were measured; null for none.</summary>
    public static IReadOnlyDictionary<string, double>? Measured(ValueList<MetricSum> metrics)
    {
        var measured = metrics.Where(metric => double.IsFinite(metric.Value));
        var values = measured.ToDictionary(metric => metric.Name, metric => metric.Value);
        return values.Count > 0 ? values : null;
    }

    /// <summary>Lists the metrics, each after <paramref name="prefix"/>. Null and NaN stand for a metric that was not measured.</summary>
    public static string Of(string prefix, double? loss, double? accuracy, IReadOnlyDictionary<string, double>? named = null)
    {
        string?[] parts =
        [
            loss is { } value and not double.NaN ? $"loss {NumberText.Of(value)}" : null,
            accuracy is not (null or double.NaN) ? $"accuracy {NumberText.Percent(Judgement.ShareOf(accuracy.Value))}" : null,
            .. named?.Select(m => $"{m.Key} {NumberText.Of(m.Value)}") ?? [],
        ];
        return string.Join(", ", parts.OfType<string>().Select(part => prefix + part));
    }

    /// <summary>The metrics of a training round: the server's loss and accuracy if it has any, otherwise the parties'.</summary>
    internal static string OfRound(Judgement server, Judgement parties, ValueList<MetricSum> named, bool isAsReceived)
    {
        string ofServer = Of("", server.Loss, server.Accuracy);
        var (loss, accuracy) = ofServer.Length > 0 ? new Judgement(double.NaN, double.NaN) : parties;
        string ofParties = Of(parties.IsValidation ? "validation " : "training ", loss, accuracy, Measured(named));
        ofParties += (parties.IsValidation || isAsReceived) && ofParties.Length > 0 ? " (before this round)" : "";
        return string.Join(", ", new[] { ofServer, ofParties }.Where(text => text.Length > 0).DefaultIfEmpty("not evaluated"));
    }

    /// <inheritdoc cref="OfRound(Judgement, Judgement, ValueList{MetricSum}, bool)"/>
    public static string OfRound(RoundReport report) =>
        OfRound(
            new Judgement(report.Loss, report.Accuracy),
            new Judgement(report.TrainingLoss, report.TrainingAccuracy) { IsValidation = report.IsValidation },
            report.Metrics,
            report.IsAsReceived
        );
}
