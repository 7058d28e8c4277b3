using System.Text.Json.Serialization;

namespace DemoFl.Coordinator.Reports;

/// <summary>A <see cref="Clipping"/> in reports and event lines.</summary>
internal sealed record ClippingRow(
    [property: JsonPropertyName("values")] ulong Values,
    [property: JsonPropertyName("clip")] double Clip,
    [property: JsonPropertyName("tensors")] IReadOnlyDictionary<string, ulong> Tensors,
    [property: JsonPropertyName("maxSamples")] uint MaxSamples,
    [property: JsonPropertyName("excessExamples")] ulong? ExcessExamples
)
{
    /// <summary>Bounds a row, which the servers of a cluster replicate in every round.</summary>
    private const int MaxTensors = 100;

    private const int TensorsShown = 3;

    internal static ClippingRow Of(Clipping clipping) =>
        new(clipping.Values, clipping.Clip, clipping.Tensors.Take(MaxTensors).ToDictionary(), clipping.MaxSamples, clipping.ExcessExamples);

    internal Clipping ToClipping() =>
        new(Values, Clip, new(Tensors.Select(tensor => (tensor.Key, tensor.Value))), MaxSamples, ExcessExamples);

    internal string Describe()
    {
        var named = Tensors.Take(TensorsShown).ToArray();
        double others = Values - named.Sum(t => (double)t.Value);
        string where =
            named.Length == 0
                ? "the tensors are not known"
                : string.Join(", ", named.Select(t => $"{t.Value:N0} in {t.Key}")) + (others > 0 ? $", {others:N0} more" : "");
        string? clipped = Values == 0 ? null : $"{Values:N0} {(Values == 1 ? "value was" : "values were")} clipped at {Clip:G4} ({where})";
        string? capped = ExcessExamples switch
        {
            null => $"no party counts for more than max-samples = {MaxSamples:N0} examples, and the excess is not known",
            0 => null,
            _ => $"{ExcessExamples:N0} examples above max-samples = {MaxSamples:N0} had no weight",
        };
        return string.Join("; ", new[] { clipped, capped }.OfType<string>());
    }
}
